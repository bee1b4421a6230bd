import { setFlagsFromString } from 'node:v8';

// V8 grows its young generation to 3 × 16 MB for throughput that Muster does not need. Of the flags that limit this,
// only this one works after startup. Measured with `npm run bench -- fleet`.
setFlagsFromString('--semi-space-growth-factor=1');
