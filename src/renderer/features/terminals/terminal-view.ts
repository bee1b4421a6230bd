import '@xterm/xterm/css/xterm.css';
import { FitAddon } from '@xterm/addon-fit';
import { SearchAddon } from '@xterm/addon-search';
import { type ITerminalOptions, Terminal } from '@xterm/xterm';
import type { TerminalSize } from '../../../shared/contract/terminals.ts';
import { asksForPassword } from './broadcast.ts';
import { actionOf, type TerminalAction } from './keys.ts';
import { styledDocument } from './styled-document.ts';

const SCROLLBACK_LINES = 10_000;
const FONT = '"JetBrains Mono", "DejaVu Sans Mono", monospace';
/**
 * OSC sequences that would let a host affect more than its output: title and icon (0-2), links (8), notifications (9, 99, 777),
 * pane colors (4, 5, 10-19 and their resets), clipboard (52), vendor extensions (1337).
 */
const IGNORED_OSC_CODES = [
  0, 1, 2, 4, 5, 8, 9, 10, 11, 12, 17, 19, 52, 99, 104, 105, 110, 111, 112, 117, 119, 777, 1337,
];

export interface TerminalViewOptions {
  readonly label: string;
  readonly fontSize: number;
  readonly onKeys: (bytes: Uint8Array) => void;
  readonly onSize: (size: TerminalSize) => void;
  readonly onPaste: (text: string) => void;
  readonly onAction: (action: TerminalAction) => void;
  /** @returns whether the key was handled. */
  readonly onKey: (key: string) => boolean;
  readonly onFocus: () => void;
}

/** An xterm with its own element. It outlives the pane that shows it, so output survives layout changes. */
export class TerminalView {
  readonly element = document.createElement('div');
  readonly #xterm: Terminal;
  readonly #fit = new FitAddon();
  readonly #search = new SearchAddon();
  readonly #options: TerminalViewOptions;
  readonly #resizeObserver = new ResizeObserver(() => this.#fitSoon());
  #replaying = 0;
  #opened = false;
  #wantsFocus = false;
  #fitTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(options: TerminalViewOptions) {
    this.#options = options;
    this.element.className = 'xterm-container';
    this.#xterm = new Terminal({
      allowProposedApi: true,
      cursorBlink: false,
      documentOverride: styledDocument(document),
      fontFamily: FONT,
      fontSize: options.fontSize,
      fontWeightBold: 700,
      lineHeight: 1.2,
      minimumContrastRatio: 4.5,
      scrollback: SCROLLBACK_LINES,
      ...xtermTheme(),
    });
    this.#xterm.loadAddon(this.#fit);
    this.#xterm.loadAddon(this.#search);
    for (const code of IGNORED_OSC_CODES) this.#xterm.parser.registerOscHandler(code, () => true);
    const encoder = new TextEncoder();
    this.#xterm.onData((data) => this.#onInput(encoder.encode(data)));
    this.#xterm.onBinary((data) => this.#onInput(Uint8Array.from(data, (one) => one.charCodeAt(0))));
    this.#xterm.onResize(({ cols, rows }) => options.onSize({ columns: cols, rows }));
    this.#xterm.attachCustomKeyEventHandler((event) => this.#isForShell(event));
    this.element.addEventListener('paste', (event) => this.#onPaste(event), true);
    this.element.addEventListener('focusin', options.onFocus);
    this.#resizeObserver.observe(this.element);
  }

  get size(): TerminalSize {
    return { columns: this.#xterm.cols, rows: this.#xterm.rows };
  }

  get asks(): boolean {
    const { active } = this.#xterm.buffer;
    const line = active.getLine(active.baseY + active.cursorY)?.translateToString(false, 0, active.cursorX);
    return asksForPassword(line ?? '');
  }

  /**
   * Resolves once the output is rendered, which gives the host back-pressure.
   * @param replayed true for old output. xterm's replies to it were already sent and are dropped.
   */
  write(bytes: Uint8Array, replayed: boolean): Promise<void> {
    if (replayed) this.#replaying += 1;
    return new Promise((resolve) => {
      this.#xterm.write(bytes, () => {
        if (replayed) this.#replaying -= 1;
        resolve();
      });
    });
  }

  /** Clears the terminal before its output is replayed. */
  reset(): void {
    this.#xterm.reset();
  }

  /** xterm measures its characters, so it is opened only once it is visible and the font has loaded. */
  async mount(pane: HTMLElement): Promise<void> {
    pane.append(this.element);
    if (this.#opened) return this.fit();
    await document.fonts.load(`${this.#options.fontSize}px "JetBrains Mono"`);
    if (this.#opened || !this.element.isConnected) return;
    this.#opened = true;
    this.#xterm.open(this.element);
    this.#xterm.textarea?.setAttribute('aria-label', this.#options.label);
    this.fit();
    if (this.#wantsFocus) this.#xterm.focus();
  }

  fit(): void {
    if (this.#opened && this.element.clientWidth > 40 && this.element.clientHeight > 20) this.#fit.fit();
  }

  focus(): void {
    this.#wantsFocus = !this.#opened;
    this.#xterm.focus();
  }

  /** Uses bracketed paste if the shell has enabled it. */
  paste(text: string): void {
    this.#xterm.paste(text);
  }

  copy(): void {
    // Unlike the Clipboard API, this needs no permission. xterm supplies its selection.
    if (this.#xterm.hasSelection()) document.execCommand('copy');
  }

  setFont(fontSize: number): void {
    this.#xterm.options.fontSize = fontSize;
    this.fit();
  }

  setTheme(): void {
    Object.assign(this.#xterm.options, xtermTheme());
  }

  /** @returns whether the text was found. */
  find(text: string, direction: 'next' | 'previous'): boolean {
    if (text === '') this.#search.clearDecorations();
    else if (direction === 'next') return this.#search.findNext(text, { incremental: true });
    else return this.#search.findPrevious(text);
    return true;
  }

  dispose(): void {
    clearTimeout(this.#fitTimer);
    this.#resizeObserver.disconnect();
    this.#xterm.dispose();
    this.element.remove();
  }

  #onInput(bytes: Uint8Array): void {
    if (this.#replaying === 0) this.#options.onKeys(bytes);
  }

  #isForShell(event: KeyboardEvent): boolean {
    if (event.type !== 'keydown') return true;
    const action = actionOf(event);
    if (action === null) {
      if (!this.#options.onKey(event.key)) return true;
      event.preventDefault();
      return false;
    }
    if (action !== 'leave') {
      event.preventDefault();
      event.stopPropagation();
      this.#options.onAction(action);
    }
    return false;
  }

  #onPaste(event: ClipboardEvent): void {
    event.preventDefault();
    event.stopPropagation();
    this.#options.onPaste(event.clipboardData?.getData('text/plain') ?? '');
  }

  #fitSoon(): void {
    clearTimeout(this.#fitTimer);
    this.#fitTimer = setTimeout(() => this.fit(), 40);
  }
}

/** Maps the theme's CSS variables to xterm options. xterm adjusts colors from hosts to reach the minimum contrast. */
function xtermTheme(): Pick<ITerminalOptions, 'theme' | 'minimumContrastRatio'> {
  const style = getComputedStyle(document.documentElement);
  const token = (name: string) => style.getPropertyValue(`--${name}`).trim();
  const ink = token('ink');
  const named = {
    black: ink,
    red: token('red'),
    green: token('green'),
    yellow: token('ochre'),
    blue: token('blue'),
    magenta: token('plum'),
    cyan: token('blue'),
    white: token('ink3'),
  };
  return {
    minimumContrastRatio: document.documentElement.dataset.theme === 'sun' ? 7 : 4.5,
    theme: {
      background: token('sheet'),
      foreground: ink,
      cursor: ink,
      cursorAccent: token('sheet'),
      selectionBackground: token('bluew'),
      selectionForeground: ink,
      selectionInactiveBackground: token('selw'),
      scrollbarSliderBackground: token('rule'),
      scrollbarSliderHoverBackground: token('edge'),
      scrollbarSliderActiveBackground: token('edge'),
      ...named,
      brightBlack: token('ink2'),
      brightRed: named.red,
      brightGreen: named.green,
      brightYellow: named.yellow,
      brightBlue: named.blue,
      brightMagenta: named.magenta,
      brightCyan: named.cyan,
      brightWhite: ink,
    },
  };
}
