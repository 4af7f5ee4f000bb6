namespace Wetware.Wasmtime;

/// <summary>
/// The kinds of frames that the child process, which runs a WebAssembly component, sends to its parent. A frame consists of one byte for
/// its kind, a 16-bit length, and that many bytes of content.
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
