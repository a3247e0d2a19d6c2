// What the generated SBE programs import. Their message `M` has a field `f`, which may be in a group `g`.
import { sbeBuffer } from 'aeron-ts/sbe';

export function written(codecs, write) {
  const buffer = sbeBuffer(new Uint8Array(5000));
  const message = new codecs.MEncoder().wrapAndApplyHeader(buffer, 0, new codecs.MessageHeaderEncoder());
  write(message);
  return buffer.u8.slice(0, message.limit);
}

export function read(codecs, bytes) {
  const message = new codecs.MDecoder();
  const isKnown = message.wrapAndApplyHeader(sbeBuffer(bytes), 0, new codecs.MessageHeaderDecoder());
  const block = message.g?.().next() ?? message;
  const target = new Uint8Array(8);
  const value = block.f ? block.f() : block.fAt ? [block.fAt(0), block.fAt(1)] : [block.getF(target), target];
  return [bytes, isKnown, value?.a ? [value.a(), value.b()] : value, message.encodedLength()];
}

export function dispatched(codecs, bytes, options) {
  const otherwise = ({ reason, text }) => {
    throw Object.assign(new Error(text), { code: reason });
  };
  return codecs.dispatch(bytes, { M: (values) => values, otherwise, ...options });
}

export function patched(bytes, offset, value) {
  return bytes.fill(value, offset, offset + 1);
}

export function statics(codecs) {
  return Object.entries(codecs).map(([name, value]) => [name, { ...value }]);
}
