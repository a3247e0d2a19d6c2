import { AeronError } from '../platform/mod.ts';

/** Decodes a whole file, or with `stream` a chunk that more will follow. @throws AeronError CONFIGURATION */
export type FileDecoder = (bytes?: Uint8Array, options?: { readonly stream: boolean }) => string;

/**
 * Returns the decoder for one text file, which drops a byte order mark.
 * @param name what errors call the file
 * @param encoding the encoding that the file declares
 * @throws RangeError for an unknown encoding
 */
export function fileDecoder(name: string, encoding: string = 'UTF-8'): FileDecoder {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const notText = (): AeronError =>
    new AeronError(
      'CONFIGURATION',
      `${name} is not ${encoding} text. Save it as ${encoding}, or convert it, as in: iconv -f windows-1252 -t ${encoding} (or -f UTF-16)`,
    );
  return (bytes, options) => {
    let text: string;
    try {
      text = decoder.decode(bytes, options);
    } catch {
      throw notText();
    }
    // Zeros are valid, but no text file has them.
    if (text.includes('\0')) {
      throw notText();
    }
    return text;
  };
}
