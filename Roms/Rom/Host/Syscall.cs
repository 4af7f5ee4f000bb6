namespace Wetware.Rom.Host;

/// <summary>
/// The system calls of the runtime's C library that C# code answers. The linker compiles this file too, and supplies the import
/// <c>__syscall_NAME</c> for each member. <see cref="Close"/> stands for WASI's <c>fd_close</c>.
/// </summary>
internal enum Syscall
{
    Chdir,
    Chmod,
    Close,
    Faccessat,
    Fchmod,
    Fcntl64,
    Fstat64,
    Ftruncate64,
    Getcwd,
    Getdents64,
    Ioctl,
    Lstat64,
    Mkdirat,
    Newfstatat,
    Openat,
    Readlinkat,
    Renameat,
    Rmdir,
    Stat64,
    Symlinkat,
    Unlinkat,
    Utimensat,
}
