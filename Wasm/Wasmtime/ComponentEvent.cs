namespace Wetware.Wasmtime;

/// <summary>
/// The kinds of frames that the child process, which runs a WebAssembly component, sends to its parent. A frame has its kind, a length of
/// 16 bits, and bytes.
/// </summary>
internal enum ComponentEvent
{
    Output,
    Error,

    /// <summary>The last frame, with the exit code.</summary>
    Exited,

    /// <summary>The last frame, with the reason in UTF-8.</summary>
    Trapped,
}
