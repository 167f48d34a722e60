// The files that `orrery new` writes. They are part of the program, so that it needs nothing beside it.
#ifndef ORRERY_EXAMPLES_H
#define ORRERY_EXAMPLES_H

typedef struct {
  /// Where it lies below `examples`.
  const char *path;
  /// Its bytes, and a null after them.
  const unsigned char *text;
} orrery_example;

/// All files, in no particular order; after the last comes one without a path.
const orrery_example *orrery_examples(void);

#endif
