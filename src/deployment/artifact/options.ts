export interface ArtifactOptions {
  /** The project, after `npm run build`. */
  readonly root: string;
  readonly target: string;
  /** The command of each process, by its name. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  /** The values of the processes' variables, which may name files. */
  readonly variables?: readonly string[];
  /** Those of the Linux servers, as in `process.arch`. */
  readonly architectures: readonly string[];
  /** The major versions of Node.js on the servers, as far as they are known. */
  readonly nodeVersions?: readonly number[];
  /** An empty folder, which the caller deletes. */
  readonly directory: string;
  readonly report: (text: string) => void;
  readonly signal?: AbortSignal | undefined;
}
