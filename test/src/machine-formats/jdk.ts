/** Whether the examples in Java can run here. @module */
import { spawnSync } from 'node:child_process';

export const hasJdk = Number(/\d+/.exec(String(spawnSync('javac', ['--version']).stdout))?.[0]) >= 25;
if (!hasJdk) console.warn('Not tested, because it is not installed: a JDK, 25 or later');
