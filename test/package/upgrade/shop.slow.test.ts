import { itUpgrades } from './upgrade.ts';

itUpgrades({ template: 'shop', active: 'the image' });
