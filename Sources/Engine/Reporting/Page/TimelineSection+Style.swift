extension TimelineSection {
  /// The CSS rules for the timeline, which its section of the page includes.
  static let style: String = #"""
    .timeline { margin: .6rem 0 1.5rem; } .timeline canvas { width: 100%; display: block; cursor: crosshair; }
    .timeline form { display: flex; flex-wrap: wrap; gap: .4rem .8rem; align-items: center; margin: .5rem 0; }
    .timeline :is(input, select, button) { font: inherit; font-size: .85rem; max-width: 100%; }
    .timeline .panes { display: grid; grid-template-columns: minmax(0, 2fr) minmax(0, 1fr); gap: .8rem; }
    @media (max-width: 50rem) { .timeline .panes { grid-template-columns: minmax(0, 1fr); } }
    .timeline :is(.merged, .traffic) { height: 20rem; overflow: hidden auto; background: var(--pane);
      font: .78rem/20px ui-monospace, monospace; }
    .timeline .traffic { padding: 0 .6rem; overflow-wrap: anywhere; } .timeline .merged > div { position: relative; }
    .timeline .merged p { position: absolute; inset: auto 0; margin: 0; white-space: pre; overflow: hidden;
      text-overflow: ellipsis; cursor: pointer; }
    .timeline [data-kind=fault] { color: var(--caution); font-weight: bold; }
    .timeline [data-kind=error] { color: var(--broken); } .timeline [data-kind=operation] { color: var(--message); }
    .timeline [data-kind=leader] { color: var(--chosen); font-weight: bold; }
    .timeline [aria-selected=true] { background: var(--glow); outline: 1px solid var(--chosen); }
    """#
}
