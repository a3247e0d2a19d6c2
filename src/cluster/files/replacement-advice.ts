/** The way out for a member whose data is beyond repair. One member alone must never be restored from a backup. */
export const REPLACEMENT_ADVICE: string =
  'If the other members can elect a leader, run `aeron repair` for this one: it then copies their data. Otherwise stop all ' +
  'members, move their data aside, and run `aeron restore <backup> --to <directory>` for each';
