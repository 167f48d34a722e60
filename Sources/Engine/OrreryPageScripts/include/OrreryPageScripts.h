// The JavaScript of Orrery's HTML pages. It is compiled into the program, which is one file without resources.
#ifndef ORRERY_PAGE_SCRIPTS_H
#define ORRERY_PAGE_SCRIPTS_H

/// Returns the files of the folder `explorer`, concatenated into one null-terminated UTF-8 string.
const char *orrery_explorer_script(void);

/// Returns the file `timeline.js` as a null-terminated UTF-8 string.
const char *orrery_timeline_script(void);

#endif
