namespace Wetware.Wasm.Platform;

/// <summary>The types of files, with their numbers in WASI preview 1.</summary>
internal enum FileType : byte
{
    Unknown = 0,
    CharacterDevice = 2,
    Directory = 3,
    RegularFile = 4,
    SocketStream = 6,
    SymbolicLink = 7,
}
