export { ClusterHealth } from './cluster-health.ts';
export { parseAddresses } from './connection.ts';
export { CredentialFolder } from './credential-folder.ts';
export { manageEffects } from './manage-effects.ts';
export * from './mod.ts';
export { RestartSteps } from './restart-steps.ts';
export { definitionIn, kitServiceIn, serviceOf } from './service-module.ts';
export { skipCall } from './skip-call.ts';
