import { z } from 'zod';

const boundsSchema = z.object({
  x: z.number().int(),
  y: z.number().int(),
  width: z.number().int().min(1),
  height: z.number().int().min(1),
});
export type Bounds = z.infer<typeof boundsSchema>;

export const windowStateSchema = z.object({
  bounds: boundsSchema,
  maximized: z.boolean(),
  /** The route: the hash of the page's URL, including the #. The key is saved in window.json. */
  place: z
    .string()
    .regex(/^#\/[^\s]{0,400}$/)
    .nullable(),
});
export type WindowState = z.infer<typeof windowStateSchema>;

/** Null if nothing was saved or the content is invalid. */
export function readWindowState(text: string | null): WindowState | null {
  if (text === null) return null;
  try {
    const saved = windowStateSchema.safeParse(JSON.parse(text));
    return saved.success ? saved.data : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** This much of the title bar must be on a display, so that the user can drag the window. */
const MIN_VISIBLE_PX = 64;

/** The saved bounds, fitted to their display. Null if that display is no longer connected; the system then chooses. */
export function boundsOn(
  displays: readonly Bounds[],
  { bounds }: Pick<WindowState, 'bounds'>,
): Bounds | null {
  const display = displays.find((one) => showsTitleBar(one, bounds));
  if (display === undefined) return null;
  const width = Math.min(bounds.width, display.width);
  const height = Math.min(bounds.height, display.height);
  return {
    width,
    height,
    x: Math.max(display.x, Math.min(bounds.x, display.x + display.width - width)),
    y: Math.max(display.y, Math.min(bounds.y, display.y + display.height - height)),
  };
}

function showsTitleBar(display: Bounds, { x, y, width }: Bounds): boolean {
  const shown = Math.min(x + width, display.x + display.width) - Math.max(x, display.x);
  return shown >= MIN_VISIBLE_PX && y >= display.y && y <= display.y + display.height - MIN_VISIBLE_PX;
}

/** Null if the hash is empty or not a route, such as a token. */
export function routeInUrl(url: string): string | null {
  const hash = URL.canParse(url) ? new URL(url).hash : '';
  const route = windowStateSchema.shape.place.safeParse(hash === '' ? null : hash);
  return route.success ? route.data : null;
}
