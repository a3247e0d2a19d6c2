import type { Target } from '../target.ts';
import { DRIVER_TARGETS } from './driver.ts';
import { FILE_TARGETS } from './files.ts';
import { KIT_TARGETS } from './kit.ts';
import { MESSAGE_TARGETS } from './messages.ts';
import { SECURITY_TARGETS } from './security.ts';
import { TABLE_TARGETS } from './tables.ts';
import { TEXT_TARGETS } from './text.ts';

export const TARGETS: readonly Target[] = [
  ...TEXT_TARGETS,
  ...MESSAGE_TARGETS,
  ...KIT_TARGETS,
  ...TABLE_TARGETS,
  ...FILE_TARGETS,
  ...DRIVER_TARGETS,
  ...SECURITY_TARGETS,
];
