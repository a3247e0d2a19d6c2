import { Option } from '../agrona/internal.ts';
import type { CongestionControlSupplier, FlowControlSupplier, NameResolverSupplier } from './driver-modules.ts';

/** Each option that names a module, the option that takes the module's default export, and what that returns. */
export const DRIVER_MODULES = [
  ['nameResolverModule', 'customNameResolver', 'a NameResolver'],
  ['flowControlModule', 'customFlowControl', 'a FlowControl'],
  ['congestionControlModule', 'customCongestionControl', 'a CongestionControl'],
] as const;

function moduleOption(property: string, type: string) {
  return Option.string({
    property,
    defaultText: 'none',
    description: `Path or URL of a module whose default export is a \`${type}\`.`,
  });
}

function supplierOption<Supplier extends object>(module: string) {
  return Option.object<Supplier>({
    defaultText: 'none',
    description: `A function in place of \`${module}\`, for a driver in this thread or in a simulation.`,
  });
}

/** The part of `DRIVER_OPTIONS` that plugs in users' code. */
export const MODULE_OPTIONS = {
  nameResolverModule: moduleOption('aeron.name.resolver.module', 'NameResolverSupplier'),
  customNameResolver: supplierOption<NameResolverSupplier>('nameResolverModule'),
  flowControlModule: moduleOption('aeron.flow.control.module', 'FlowControlSupplier'),
  customFlowControl: supplierOption<FlowControlSupplier>('flowControlModule'),
  congestionControlModule: moduleOption('aeron.congestion.control.module', 'CongestionControlSupplier'),
  customCongestionControl: supplierOption<CongestionControlSupplier>('congestionControlModule'),
};
