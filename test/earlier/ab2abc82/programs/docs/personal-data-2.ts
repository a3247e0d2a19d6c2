import { createHash, randomBytes } from 'node:crypto';

export const token = randomBytes(32).toString('base64url'); // for the user
export const tokenHash = createHash('sha256').update(token).digest('hex'); // for the command
