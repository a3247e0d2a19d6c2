/** The way out for a member whose data is beyond repair. One member alone must never be restored from a backup. */
export const REPLACEMENT_ADVICE: string =
  'If the other members can elect a leader, move the data of this one aside and start it: it copies theirs. Otherwise stop all ' +
  'members, move their data aside, and run `aeron restore <backup> --to <directory>` for each';
