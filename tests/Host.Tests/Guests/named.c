/* Takes a name, gives it back, takes it again, and waits for the end of its input. */
#include "names.h"

int main(int argc, char **argv) {
    const char *name = argv[argc - 1];
    ww_address self = ww_self(), found;
    if (ww_name_put("", name, self)) return 1;
    if (ww_name_remove("", name, &found) != 1 || found.process != self.process || ww_name_get("", name, 0) || ww_name_put("", name, self)) return 2;
    puts("named");
    fflush(stdout);
    return getchar() != EOF;
}
