const KEY_FIELDS = /aeron-credentials-|"(?:psk|secrets)"/;
/** A secret store may encode a value that is encoded already. */
const MAX_LAYERS = 3;

/** Reads ASCII text that was saved as UTF-8, UTF-16 or UTF-32, with or without a byte-order mark. */
export function asciiOf(saved: Uint8Array | string): string {
  const text = typeof saved === 'string' ? saved : new TextDecoder().decode(saved);
  return text.replaceAll('\0', '').replace(/^[\u0080-\uffff]+/, '');
}

/** Returns the JSON of a key file, which may be in base64; undefined for anything else. */
export function unwrapKey(saved: Uint8Array | string, layers = MAX_LAYERS): string | undefined {
  const text = asciiOf(saved).trim();
  if (text.startsWith('{')) {
    return text;
  }
  const digits = /^([\w+/-]+)={0,2}$/.exec(text.replace(/\s/g, ''))?.[1];
  const inner = digits !== undefined && layers > 0 ? unwrapKey(fromBase64(digits), layers - 1) : undefined;
  return inner !== undefined && KEY_FIELDS.test(inner) ? inner : undefined;
}

/** Whether a file contains a key, even a damaged one, or one in base64 or hexadecimal inside another document. */
export function containsKey(saved: Uint8Array | string, layers = MAX_LAYERS): boolean {
  const text = asciiOf(saved).replace(/\s/g, '');
  return KEY_FIELDS.test(text) || (layers > 0 && decodedParts(text).some((part) => containsKey(part, layers - 1)));
}

/** Tries each alignment, because other characters may precede the encoded ones. */
function decodedParts(text: string): Array<Uint8Array | string> {
  const base64: string[] = text.match(/[\w+/-]{24,}/g) ?? [];
  const hex: string[] = text.match(/[\da-f]{32,}/gi) ?? [];
  return [
    ...base64.flatMap((digits) => [0, 1, 2, 3].map((start) => fromBase64(digits.slice(start)))),
    ...hex.flatMap((digits) => [0, 1].map((start) => fromHex(digits.slice(start)))),
  ];
}

function fromBase64(digits: string): string {
  const whole = digits.length % 4 === 1 ? digits.slice(0, -1) : digits;
  return atob(whole.replaceAll('-', '+').replaceAll('_', '/'));
}

export function fromHex(text: string): Uint8Array {
  return Uint8Array.from(text.match(/../g)!, (pair) => Number.parseInt(pair, 16));
}
