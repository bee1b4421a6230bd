/** The only channel between the renderer and the main process. The main process parses every message against the contract. */
export const WIRE_CHANNEL = 'muster:wire';

/** Tells the renderer that the main process closed the wire because of an invalid message. */
export const WIRE_CLOSED_CHANNEL = 'muster:wire-closed';

/** The API that the preload exposes to the page. It contains no Electron or Node objects. */
export interface MusterBridge {
  send(message: unknown): void;
  /** Replaces the previous listener. */
  onMessage(listener: (message: unknown) => void): void;
  /** Called when the main process has closed the wire; a reload opens a new one. Replaces the previous listener. */
  onClose(listener: () => void): void;
}
