namespace Wetware.Rom.Host;

/// <summary>
/// The WebAssembly functions that C# code calls through <c>Native.Call</c>. The linker compiles this file too, and maps each member to the
/// function of the same name in WASI, in the module "ww", or in the runtime.
/// </summary>
internal enum NativeFunction
{
    ArgsGet,
    ArgsSizesGet,
    FdClose,
    FdFilestatGet,
    FdFilestatSetSize,
    FdFilestatSetTimes,
    FdPrestatDirName,
    FdPrestatGet,
    FdRead,
    FdReaddir,
    PathCreateDirectory,
    PathFilestatGet,
    PathFilestatSetTimes,
    PathOpen,
    PathReadlink,
    PathRemoveDirectory,
    PathRename,
    PathSymlink,
    PathUnlinkFile,
    PollOneoff,
    SockRead,
    SockWrite,
    MonoBackgroundExec,
    MonoWasmExecuteTimer,
    MonoWasmSetMainArgs,
}
