export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** Parses 'localhost:7420', '[::1]:7420' or '7420'. Returns undefined for other text. */
export function listenAddressOf(text: string): ListenAddress | undefined {
  const [, host = 'localhost', digits] = /^(?:\[?([^[\]]+?)\]?:)?(\d+)$/.exec(text) ?? [];
  const port = Number(digits);
  return port <= 65_535 ? { host, port } : undefined;
}
