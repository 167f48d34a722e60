// The compiler reads each script, so a change to a script rebuilds this file.
#include "OrreryPageScripts.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// These files share one scope in the page, and each may use the declarations of those before it.
static const unsigned char explorer[] = {
// Unpacks the columns of `PageData`, and has the helpers that create elements.
#embed "explorer/model.js" suffix(,)
// Draws the space-time diagram with a row for each event, so that bursts and pauses are equally readable.
#embed "explorer/diagram.js" suffix(,)
// Shows the state of the nodes after an event, which it replays from `StateChanges`.
#embed "explorer/state.js" suffix(,)
// Holds the selected event that all views share, and handles the keys that move the selection.
#embed "explorer/controls.js" suffix(,)
  0};

static const unsigned char timeline[] = {
#embed "timeline.js" suffix(,)
  0};

const char *orrery_explorer_script(void) { return (const char *)explorer; }

const char *orrery_timeline_script(void) { return (const char *)timeline; }
