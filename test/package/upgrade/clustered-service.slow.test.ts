import { itUpgrades } from './upgrade.ts';

itUpgrades({ template: 'clustered-service', active: 'the module' });
