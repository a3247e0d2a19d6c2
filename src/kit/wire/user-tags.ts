/*
 * Ties an HTTP call to one user, even if the login is a cookie that the client cannot see. A tag is a digest of a user's id.
 *
 *     Accept: application/json; user=<tag>     the gateway answers 202 and applies nothing, unless this user is logged in
 *     Aeron-User: <tag>                        in the response: the user who is logged in
 *
 * A header of its own in the request would fail behind proxies with a fixed list of CORS headers.
 */

export const USER_HEADER = 'Aeron-User';
/** Matches every user. */
export const ANY_USER = 'any';
/** Matches no user, so the client learns the tag before anything is applied. */
export const UNKNOWN_USER = 'unknown';
/**
 * It follows each login, so it is not an error status, at which wrappers of `fetch` throw and proxies replace the body. The body
 * has the tag too, as `user`, in case a proxy hides the header.
 */
export const OTHER_USER_STATUS = 202;
