import { unlessRefused } from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';

/** Tells the other clients of the driver where the files of an archive are. They manage without that, so a failure is ignored. */
export function publishArchiveDirectory(aeron: Aeron, archiveId: bigint, archiveDir: string): void {
  const content = new TextEncoder().encode(archiveDir);
  unlessRefused(() => aeron.context.platform.files.writeWhole(linkOf(aeron, archiveId), content));
}

/** Returns the directory of an archive on the same driver; undefined if it is Java's, or this process cannot see it. */
export function findArchiveDirectory(aeron: Aeron, archiveId: bigint | undefined): string | undefined {
  const { files } = aeron.context.platform;
  const archiveDir = new TextDecoder().decode(unlessRefused(() => files.readWhole(linkOf(aeron, archiveId))));
  return archiveDir !== '' && files.exists(`${archiveDir}/archive.catalog`) ? archiveDir : undefined;
}

function linkOf({ context }: Aeron, archiveId: bigint | undefined): string {
  return `${context.aeronDirectoryName}/archive-${archiveId}.lnk`;
}
