export { ControlledEgressAdapter, EgressAdapter } from './client/mod.ts';
export {
  ConsensusModule,
  /** @deprecated Only for other parts of this package. */
  createConsensusModuleContext,
} from './consensus/mod.ts';
export {
  /** @deprecated Only for other parts of this package. */
  NodeStateFile,
  NULL_VALUE,
} from './files/mod.ts';
export {
  ClusteredServiceContainer,
  /** @deprecated Only for other parts of this package. */
  loadContainerState,
  /** @deprecated Only for other parts of this package. */
  type ReplayStart,
  /** @deprecated Only for other parts of this package. */
  type ReplaySurroundings,
  /** @deprecated Only for other parts of this package. */
  ServiceReplay,
} from './service/mod.ts';
export {
  /** @deprecated Only for other parts of this package. */
  CLUSTER_TOOL,
  /** @deprecated Only for other parts of this package. */
  CLUSTER_TOOL_OPTIONS,
  /** @deprecated Only for other parts of this package. */
  type ClusterToolOptions,
  /** @deprecated Only for other parts of this package. */
  runClusterTool,
} from './tool/mod.ts';
