using System.Security.Cryptography;
using System.Text;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm;

/// <summary>
/// Keeps the compiled native code of modules in a folder, for this process and for others. The code runs without a sandbox around it, so
/// the folder is used only if no other user can write to it, and a file only if its SHA-256 is right. Safe for concurrent use, also by
/// several processes.
/// </summary>
/// <param name="folder">The folder. It is created at the first use.</param>
/// <param name="bytesMax">The maximum total size of the files in bytes. Above this size, the least recently used files are removed.</param>
/// <param name="warn">Receives the reason why a file or the folder was not used. The caller then compiles as without a cache.</param>
internal sealed class CodeCache(string folder, long bytesMax, Action<string>? warn = null)
{
    private const string Extension = ".wwcode";
    private const int SealBytes = SHA256.HashSizeInBytes;

    /// <summary>Returns the key for the code of a module.</summary>
    /// <param name="module">The module.</param>
    /// <param name="compiler">Everything else that decides the code: the engine, its version and its options.</param>
    internal static string Key(ReadOnlySpan<byte> module, string compiler) => Convert.ToHexStringLower(Hash(compiler, module));

    /// <summary>Returns the verified code of a key; empty if there is none.</summary>
    internal ReadOnlyMemory<byte> Read(string key)
    {
        var file = new FileInfo(Path.Combine(folder, key + Extension));
        try
        {
            if (!file.Exists || file.Length > bytesMax)
            {
                return default;
            }

            RequirePrivate(folder);
            RequirePrivate(file.FullName);

            // Check the length first: a named pipe has none, and opening it would block forever.
            var bytes = file.Length > SealBytes ? File.ReadAllBytes(file.FullName) : [];
            if (bytes.Length <= SealBytes || !bytes.AsSpan(0, SealBytes).SequenceEqual(Hash(key, bytes.AsSpan(SealBytes))))
            {
                throw new IOException($"{file} is damaged");
            }

            file.LastWriteTimeUtc = DateTime.UtcNow;
            return bytes.AsMemory(SealBytes);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            warn?.Invoke($"a program is compiled again: {failure.Message}");
            return default;
        }
    }

    /// <summary>Stores compiled code under a key. The file is not flushed to disk, because a torn file fails its hash check.</summary>
    internal void Write(string key, ReadOnlySpan<byte> code)
    {
        Core.Invariant.Check(key.Length == 2 * SealBytes && !code.IsEmpty);
        if (code.Length + SealBytes > bytesMax)
        {
            return;
        }

        try
        {
            // The temporary file has the usual extension, so that one left by an interrupted write counts against the limit and is evicted
            // like any other.
            var partial = Path.Combine(folder, $"partial-{Guid.NewGuid():N}{Extension}");
            using (var file = Create(partial))
            {
                file.Write(Hash(key, code));
                file.Write(code);
            }

            File.Move(partial, Path.Combine(folder, key + Extension), overwrite: true);
            Trim();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            warn?.Invoke($"a compiled program is not kept for the next start: {failure.Message}");
        }
    }

    private static byte[] Hash(string name, ReadOnlySpan<byte> content)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(name + '\0'));
        hash.AppendData(content);
        return hash.GetHashAndReset();
    }

    private static void RequirePrivate(string path)
    {
        if (!HostFiles.IsPrivate(path))
        {
            throw new IOException($"another user can write to {path}; use a folder that only this user can change");
        }
    }

    private FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder);
        }
        else
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        RequirePrivate(folder);
        return new FileStream(path, options);
    }

    private void Trim()
    {
        long bytes = 0;
        foreach (var file in new DirectoryInfo(folder).GetFiles("*" + Extension).OrderByDescending(static file => file.LastWriteTimeUtc))
        {
            if (file.Exists && (bytes += file.Length) > bytesMax)
            {
                file.Delete();
            }
        }
    }
}
