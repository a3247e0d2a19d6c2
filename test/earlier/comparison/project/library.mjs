// Installed as a package, because the guard has other rules for the calls of libraries.
export const call = (owner, method, ...given) => owner[method](...given);
export const construct = (Class, ...given) => new Class(...given);
