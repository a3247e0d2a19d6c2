/** The beginning of the reason with which a member terminates in order to copy a snapshot. Its launcher may start it again at once. */
export const FALLEN_BEHIND = 'this member has fallen behind the log';
