/** Type of the counter that exists while a member is unhealthy. Its label ends with the reason. */
export const UNHEALTHY_TYPE_ID = 1220;

/** Precedes the reason in that label. */
export const REASON_LABEL = ' reason=';
