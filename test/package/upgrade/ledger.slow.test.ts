import { itUpgrades } from './upgrade.ts';

itUpgrades({ template: 'ledger', active: 'a deploy' });
