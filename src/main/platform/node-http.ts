/** `node:http`. Importing it by name would evaluate its WebSocket getter, which loads all of undici at every start. */
export const http = process.getBuiltinModule('node:http');
