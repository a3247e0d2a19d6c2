/** Returns JSON with a checksum, for a file in which a flipped bit would be taken as a fact. */
export function sealed(value: object): string {
  return JSON.stringify({ ...value, checksum: checksumOf(value) });
}

/** Returns undefined unless the text is an intact result of `sealed`. */
export function unsealed<Value extends object>(text: string | undefined): Value | undefined {
  try {
    const { checksum, ...value } = JSON.parse(text ?? '');
    return checksum === checksumOf(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** FNV-1a. */
function checksumOf(value: object): number {
  const bytes = new TextEncoder().encode(JSON.stringify(value));
  return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x0100_0193), 0x811c_9dc5) >>> 0;
}
