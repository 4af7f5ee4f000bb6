namespace Wetware.Wasm.Wasi;

/// <summary>A folder that a guest can use. The guest sees it under another name, and nothing outside it.</summary>
/// <param name="GuestPath">The guest's name for the folder, such as "/".</param>
/// <param name="HostPath">The folder on this host.</param>
/// <param name="Writable">Whether the guest can change its content.</param>
public sealed record Preopen(string GuestPath, string HostPath, bool Writable)
{
    /// <summary>The folder's size limit. It is not enforced for WebAssembly components, which use Wasmtime's own WASI.</summary>
    internal FolderQuota? Quota { get; init; }
}
