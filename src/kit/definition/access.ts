/**
 * Who may use a command, query or topic:
 *
 * - 'anyone': also visitors who are not logged in.
 * - 'user': end users, for whom a gateway speaks.
 * - 'client': programs that call on their own behalf. 'client:billing' admits only the credential of that name, and operators.
 * - 'authenticated': both of these.
 * - 'server': your own web server, when it calls with a gateway's credential and without `user`; and operators. No gateway serves it.
 * - 'operator': programs with an operator's credential.
 */
export type Access = (typeof ACCESS_NAMES)[number] | `client:${string}`;

export const ACCESS_NAMES = ['anyone', 'authenticated', 'user', 'client', 'server', 'operator'] as const;

/** An end user. Services add their own fields, which must be plain data. */
export interface User {
  /** Identifies the user permanently, in 1 to 255 characters. Idempotency keys are scoped to it. */
  readonly id: string;
}

// biome-ignore lint/suspicious/noExplicitAny: only `any` accepts both interfaces and literals with further fields
export type AnyUser = User & { readonly [field: string]: any };
