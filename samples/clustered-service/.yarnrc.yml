# For Yarn. TypeScript 7 finds packages only in node_modules.
nodeLinker: node-modules
