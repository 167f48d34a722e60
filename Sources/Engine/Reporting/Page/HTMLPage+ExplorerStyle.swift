extension HTMLPage {
  /// The CSS rules for the elements that `PageScripts.explorer` creates.
  static let explorerStyle: String = #"""
    .lab.ready { display: grid; grid-template: auto minmax(0, 1fr) / minmax(0, 57fr) minmax(0, 43fr);
      gap: .4rem .6rem; height: max(30rem, 100vh - var(--above, 4.4rem) - .8rem); outline: none; }
    .cycle { margin: .5rem 0; }
    article .lab.ready { height: clamp(28rem, 100vh - 8rem, 48rem); }
    .lab button, .lab input { font: inherit; font-size: .82rem; color: inherit; background: var(--paper);
      border: 1px solid var(--line); border-radius: 5px; padding: .15rem .6rem; } .lab button { cursor: pointer; }
    .tools { grid-column: 1 / -1; display: flex; flex-wrap: wrap; align-items: center; gap: .3rem .6rem; }
    .tabs { display: flex; gap: 2px; }
    .tabs [aria-pressed=true] { background: var(--ink); color: var(--paper); border-color: var(--ink); }
    span.keys { margin-left: auto; display: flex; flex-wrap: wrap; gap: 0 .7rem; font-size: .75rem; color: var(--dim); }
    kbd { font-size: .72rem; border: 1px solid var(--line); border-radius: 3px; padding: 0 .25rem; }
    .figure, .side { display: flex; flex-direction: column; min-height: 0; } .side { gap: .4rem; }
    .figure, .ready .steps, .list, .inspector { border: 1px solid var(--line); border-radius: 6px; }
    .paper { flex: 1; min-height: 0; overflow: auto; scrollbar-gutter: stable; border-radius: 6px 6px 0 0; }
    .paper, .steps, .list, .state { scrollbar-width: thin; } .paper > svg { display: block; }
    .paper > p { padding: 0 1rem; } .figure > .legend { border-top: 1px solid var(--line); padding: 0 .5rem; }
    .figure > .legend p { font-size: .72rem; gap: 0 .6rem; }
    .scale { display: flex; align-items: center; padding: 0 .6rem .2rem; font-size: .72rem; color: var(--dim);
      white-space: nowrap; }
    div.whole { flex: 1; min-width: 0; height: 24px; overflow: hidden; cursor: pointer; }
    rect.whole { fill: var(--pane); stroke: var(--line); } .whole .step { stroke: var(--ink); }
    .cursor { stroke: var(--chosen); stroke-width: 2.5; }
    .head { position: sticky; top: 0; background: var(--pane); box-shadow: 0 1px var(--line); }
    .head, .diagram { font: 12px system-ui, sans-serif; fill: var(--ink); }
    .head .node { font-weight: 700; font-size: 13px; text-anchor: middle; }
    .head .role { font-size: 11px; fill: var(--dim); text-anchor: middle; }
    text.time { font-size: 11px; fill: var(--dim); text-anchor: end; font-variant-numeric: tabular-nums; }
    text.pause { font-size: 10px; font-style: italic; fill: var(--caution); }
    .lane { stroke: var(--line); stroke-width: 2; } .axis { stroke: var(--dim); }
    .break { fill: var(--paper); stroke: var(--caution); } .sent { fill: var(--dim); }
    .row { cursor: pointer; } .hit { fill: transparent; } .row:hover .hit { fill: #8881; }
    .row.selected .hit { fill: var(--glow); } .row > :not(.hit) { pointer-events: none; }
    .arrow { fill: none; stroke: var(--wire, var(--message)); stroke-width: 1.3; }
    .tip, .label { fill: var(--wire, var(--message)); }
    .past { --wire: var(--chosen); } .past .arrow { stroke-width: 2; }
    .lost { --wire: var(--broken); } .lost .arrow { stroke-dasharray: 4 3; }
    .cross { stroke: var(--broken); stroke-width: 2; }
    .diagram :is(.label, .note, .what) { paint-order: stroke; stroke: var(--paper); stroke-width: 3px;
      stroke-linejoin: round; }
    .lost .note { fill: var(--broken); } .violation .note { fill: var(--broken); }
    .dot, .badge { fill: var(--ink); } .selected :is(.dot, .badge) { fill: var(--chosen); }
    .violation :is(.dot, .badge) { fill: var(--broken); }
    .diagram .number { fill: var(--paper); font-size: 10px; font-weight: 700; text-anchor: middle; }
    .ring { fill: none; stroke: var(--broken); stroke-width: 2; }
    .diagram .operation { fill: var(--tone, var(--held)); opacity: .5; }
    .rule { stroke: var(--tone); stroke-dasharray: 2 3; }
    .diagram .what { fill: color-mix(in srgb, var(--tone) 60%, var(--ink)); }
    .diagram .track { opacity: .4; } .diagram .name { font-size: 10px; } .active .shade { opacity: .4; }
    .ready .steps, .list { flex: 1 1 0; min-height: 0; overflow-y: auto; font-size: .84rem; }
    .list, .all .steps { display: none; } .all .list { display: block; }
    .steps ol { list-style: none; counter-reset: step; margin: 0; padding: 0; } .steps > p { margin: .3rem .6rem; }
    .steps li { counter-increment: step; display: grid; grid-template-columns: 1.15rem 4.4rem 1fr; gap: .35rem;
      padding: .2rem .5rem; line-height: 1.35; } .steps li span { min-width: 0; }
    .steps li.key span { font-weight: 600; } .steps li.minor span { color: var(--dim); }
    .steps li::before { content: counter(step); height: 1.15rem; border-radius: 50%; background: var(--ink);
      color: var(--paper); font: 700 .65rem/1.15rem system-ui, sans-serif; text-align: center; }
    .steps time, .list time { color: var(--dim); font-size: .76rem; text-align: right; white-space: nowrap;
      padding-top: .08rem; font-variant-numeric: tabular-nums; }
    .ready li:hover, .rows div:hover { background: #8881; cursor: pointer; }
    .ready li[aria-current=true], .rows div[aria-selected=true] { background: var(--glow);
      box-shadow: inset 3px 0 var(--chosen); } li[aria-current=true]::before { background: var(--chosen); }
    .steps .why { border-left: 3px solid var(--broken); padding: .2rem .6rem; line-height: 1.35; }
    .why b, .rows .bad { color: var(--broken); } .rows { position: relative; }
    .rows div { position: absolute; left: 0; right: 0; height: 22px; line-height: 22px; white-space: nowrap;
      overflow: hidden; text-overflow: ellipsis; } .rows span { color: var(--dim); margin-left: .8rem; }
    .rows time { display: inline-block; min-width: 3.6rem; margin-right: .5rem; padding: 0; }
    .inspector { display: flex; flex-direction: column; min-height: 0; font-size: .8rem; }
    .with-state .inspector { flex: 1.05 1 0; }
    .details { background: var(--pane); border-radius: 6px 6px 0 0; padding: .25rem .6rem; flex: none;
      max-height: 6.5rem; overflow-y: auto; } .details p { margin: 0; font-size: .8rem; }
    .details button { font-size: .72rem; padding: 0 .35rem; }
    .state { overflow: auto; scrollbar-gutter: stable; padding: 0 .6rem .4rem; }
    .state table { font-size: .76rem; margin-top: .5rem; } .state th b, .state th.what { color: var(--ink); }
    .state th.what { font-weight: 700; } .state small { display: block; font-size: .62rem; }
    .facts :is(td, th) { padding: .08rem .8rem .08rem 0; vertical-align: top; border-bottom: 1px solid var(--line); }
    .facts th { white-space: nowrap; } .gone { opacity: .5; } .state del { color: var(--dim); }
    .state ins, .changed { color: var(--chosen); font-weight: 600; text-decoration: none; }
    .state p.legend { font-size: .68rem; gap: 0 .45rem; }
    .state ins { background: var(--glow); border-radius: 3px; } .changed { margin: .15rem 0; }
    .status { font-style: normal; color: var(--broken); font-weight: 700; margin-left: .3rem; }
    .log th { font-size: .7rem; line-height: 1.2; text-align: center; }
    .log th:first-child { text-align: left; width: 150px; min-width: 150px; padding-right: 4px; }
    .log .differs { color: var(--broken); }
    .log td { padding: 1px 2px 1px 0; width: 47px; min-width: 47px; text-align: center; color: var(--dim); }
    .log td.skip { width: 14px; min-width: 14px; } .cell { display: inline-flex; padding-right: 3px; }
    .log td > span, .cell > span { display: block; width: 43px; min-height: 20px; border-radius: 3px; padding: 0 1px;
      color: var(--ink); background: hsl(var(--hue) 62% var(--cell)); border: 1px solid hsl(var(--hue) 45% 50%); }
    .legend .cell > span { width: 13px; min-height: 11px; }
    .log td :is(b, small) { display: block; line-height: 1.15; overflow: hidden; white-space: nowrap;
      text-overflow: ellipsis; } .log td small { font-size: .56rem; letter-spacing: -.02em; }
    .log td b:last-child { font-size: .62rem; line-height: 18px; }
    .state span.open { background: hsl(var(--hue) 62% var(--cell) / .25); }
    .state span.unsynced { border-style: dashed; }
    .state span.new { outline: 2px solid var(--chosen); outline-offset: -1px; }
    .state span.removed { background: none; border: 2px solid var(--broken); padding: 0; color: var(--broken); }
    .removed > * { text-decoration: line-through; }
    .commit { box-shadow: inset -3px 0 var(--ink); } .commit.moved { box-shadow: inset -3px 0 var(--chosen); }
    .tree { margin-top: .3rem; } .tree summary { cursor: pointer; } .tree i { font-style: normal; color: var(--dim); }
    .tree details > :not(summary) { margin-left: 1rem; } .tree .new > summary::marker { color: var(--chosen); }
    @media (max-width: 56rem) {
      body { padding: .6rem; } h1 { font-size: 1.1rem; } span.keys { display: none; }
      .lab.ready, article .lab.ready { display: flex; flex-direction: column; height: auto; }
      .figure { height: 62vh; min-height: 22rem; } .ready .steps, .list { flex: none; height: 17rem; }
      .with-state .inspector { flex: none; height: 28rem; } .lab input { flex: 1; min-width: 5rem; width: 0; }
    }
    @media print {
      .tools, .inspector { display: none; } .lab.ready, article .lab.ready { display: block; height: auto; }
      .figure, .ready .steps { height: auto; } .paper, .ready .steps { flex: none; overflow: visible; }
    }
    """#
}
