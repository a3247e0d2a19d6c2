import { createTarPacker, type TarHeader } from 'modern-tar';

export interface TarEntry {
  readonly header: TarHeader;
  readonly body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** Returns a tar archive as a stream, which takes the entries only as fast as it is read. */
export function tarOf(entries: Iterable<TarEntry>): ReadableStream<Uint8Array> {
  const { readable, controller } = createTarPacker();
  const addAll = async (): Promise<void> => {
    for (const { header, body } of entries) {
      await ReadableStream.from(body).pipeTo(controller.add(header));
    }
    controller.finalize();
  };
  addAll().catch((error) => controller.error(error));
  return readable;
}
