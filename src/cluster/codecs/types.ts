// Generated from its schema by `npm run generate`; changes belong there.
import { GroupSizeEncodingDecoder, GroupSizeEncodingEncoder, MessageHeaderDecoder, MessageHeaderEncoder } from '../../sbe/mod.ts';

export { GroupSizeEncodingDecoder, GroupSizeEncodingEncoder, MessageHeaderDecoder, MessageHeaderEncoder };

/** Boolean value as an int32 */
export const BooleanType = {
  /** No */
  FALSE: 0,
  /** Yes */
  TRUE: 1,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type BooleanType = (typeof BooleanType)[keyof typeof BooleanType];

/** State of a session or result of a request */
export const EventCode = {
  /** The session is open */
  OK: 0,
  /** An error occurred, which detail describes */
  ERROR: 1,
  /** Another member leads; detail has the ingress endpoints */
  REDIRECT: 2,
  /** The credentials were rejected */
  AUTHENTICATION_REJECTED: 3,
  /** The session is closed */
  CLOSED: 4,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type EventCode = (typeof EventCode)[keyof typeof EventCode];

/** Reason for closing a session */
export const CloseReason = {
  /** Requested by the client */
  CLIENT_ACTION: 0,
  /** Requested by a service */
  SERVICE_ACTION: 1,
  /** No message from the client within the session timeout */
  TIMEOUT: 2,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type CloseReason = (typeof CloseReason)[keyof typeof CloseReason];

/** Action of all members at the same log position */
export const ClusterAction = {
  /** Suspends ingress */
  SUSPEND: 0,
  /** Resumes ingress */
  RESUME: 1,
  /** Takes a snapshot */
  SNAPSHOT: 2,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type ClusterAction = (typeof ClusterAction)[keyof typeof ClusterAction];

/** Part of a snapshot that a marker begins or ends */
export const SnapshotMark = {
  /** First message of the snapshot */
  BEGIN: 0,
  /** Start of a section */
  SECTION: 1,
  /** Last message of the snapshot */
  END: 2,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type SnapshotMark = (typeof SnapshotMark)[keyof typeof SnapshotMark];

/** Type of a membership change, in old versions */
export const ChangeType = {
  /** A member joined */
  JOIN: 0,
  /** A member left */
  QUIT: 1,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type ChangeType = (typeof ChangeType)[keyof typeof ChangeType];

/** Unit of cluster time */
export const ClusterTimeUnit = {
  /** Milliseconds */
  MILLIS: 0,
  /** Microseconds */
  MICROS: 1,
  /** Nanoseconds */
  NANOS: 2,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type ClusterTimeUnit = (typeof ClusterTimeUnit)[keyof typeof ClusterTimeUnit];

/** Type of an administrative request */
export const AdminRequestType = {
  /** A snapshot */
  SNAPSHOT: 0,
  /** Another member is to lead; the payload is its id as an int32, or -1 for any. An extension of this project */
  TRANSFER_LEADERSHIP: 30000,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type AdminRequestType = (typeof AdminRequestType)[keyof typeof AdminRequestType];

/** What an operator wants to change */
export const ChangeKind = {
  /** Another member is to lead */
  HAND_OVER: 0,
  /** A member is to be added */
  ADD: 1,
  /** A member is to be removed */
  REMOVE: 2,
  /** The members are to take a snapshot */
  SNAPSHOT: 3,
  /** The log is to be suspended */
  SUSPEND: 4,
  /** The log is to be resumed */
  RESUME: 5,
  /** The cluster is to stop after a snapshot */
  SHUTDOWN: 6,
  /** The cluster is to stop without a snapshot */
  ABORT: 7,
  /** The cluster time is to follow a jump of the clocks */
  CONFIRM_TIME: 8,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type ChangeKind = (typeof ChangeKind)[keyof typeof ChangeKind];

/** Why a member introduces itself */
export const HelloKind = {
  /** It passes on its list of members */
  NEWS: 0,
  /** It leads, and wants to add the receiver */
  INVITATION: 1,
  /** It has no data, and accepts an invitation */
  JOINING: 2,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type HelloKind = (typeof HelloKind)[keyof typeof HelloKind];

/** How far a change has got */
export const ChangeStatus = {
  /** The change is complete */
  DONE: 0,
  /** The change continues as long as it is requested again */
  UNDER_WAY: 1,
  /** The change was refused, or has failed */
  REFUSED: 2,
  /** Another member has to be asked */
  NOT_LEADER: 3,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type ChangeStatus = (typeof ChangeStatus)[keyof typeof ChangeStatus];

/** Result of an administrative request */
export const AdminResponseCode = {
  /** Success, or accepted */
  OK: 0,
  /** Failure */
  ERROR: 1,
  /** The client is not authorised */
  UNAUTHORISED_ACCESS: 2,
  /** The null value. */
  NULL_VAL: -2147483648,
} as const;
export type AdminResponseCode = (typeof AdminResponseCode)[keyof typeof AdminResponseCode];
