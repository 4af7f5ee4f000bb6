using Wetware.Compiler.Model;
using Wetware.Compiler.Semantics;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler;

/// <summary>Compiles schema files. This is the only part of the compiler that reads files.</summary>
/// <param name="importFolders">Where imports that begin with / are looked for, before the standard schemas.</param>
/// <param name="sourcePrefixes">Folder prefixes that are removed from the paths of the requested files.</param>
/// <param name="read">Replaces <see cref="ReadFile"/>. It gets full paths.</param>
internal sealed class SchemaCompiler(
    IReadOnlyList<string> importFolders,
    IReadOnlyList<string> sourcePrefixes,
    Func<string, byte[]?>? read = null
)
{
    private readonly Dictionary<string, SourceText> _files = [];
    private readonly Dictionary<string, SourceText> _standard = [];

    /// <summary>The warnings about all files read so far. They do not stop a compilation.</summary>
    public List<CompileError> Warnings => [.. _files.Values.SelectMany(file => file.Warnings)];

    /// <summary>Reads a stream to its end.</summary>
    /// <exception cref="IOException">It is longer than the limit.</exception>
    public static byte[] ReadAll(Stream stream, string name, int bytesMax)
    {
        using var content = new MemoryStream();
        var buffer = new byte[1 << 16];
        while (stream.Read(buffer) is > 0 and var count)
        {
            content.Write(
                buffer,
                0,
                content.Length + count <= bytesMax ? count : throw new IOException($"{name} is larger than {bytesMax >> 20} MiB")
            );
        }

        return content.ToArray();
    }

    /// <summary>The content of a file; null if there is none.</summary>
    public static byte[]? ReadFile(string path)
    {
        using var stream = File.Exists(path) ? File.OpenRead(path) : null;
        return stream is null ? null : ReadAll(stream, path, CompilerLimits.FileBytesMax);
    }

    /// <summary>Converts a dictionary's keys: the full path of a compiled file becomes that file's name in the compiler's output.</summary>
    public Dictionary<string, T> ByName<T>(IReadOnlyDictionary<string, T> byPath) =>
        byPath
            .GroupBy(entry => _files.GetValueOrDefault(entry.Key)?.Name ?? entry.Key)
            .ToDictionary(same => same.Key, same => same.First().Value);

    /// <exception cref="CompileException">The schemas have errors.</exception>
    /// <exception cref="IOException">A requested file cannot be read.</exception>
    public SchemaRequest Compile(IEnumerable<string> paths, bool requiresIds = true) =>
        new Compilation(Find, requiresIds).Compile([.. paths.Select(Open).Distinct()]);

    /// <summary>
    /// Reads a requested file. A built-in standard schema can be requested by its import path, such as <c>/capnp/schema.capnp</c>.
    /// </summary>
    public SourceText Open(string path) =>
        Read(path, NameOf(path))
        ?? (path.StartsWith('/') ? Standard(path[1..]) : null)
        ?? throw new FileNotFoundException($"there is no file '{path}'");

    private string NameOf(string path)
    {
        var full = Path.GetFullPath(Path.Combine(".", path));
        return (Below(sourcePrefixes) ?? Below(["."]) ?? Below(importFolders) ?? full[Path.GetPathRoot(full)!.Length..]).Replace('\\', '/');

        string? Below(IEnumerable<string> folders) =>
            folders
                .Select(folder => Path.GetRelativePath(Path.Combine(".", folder), full))
                .Where(name => !Path.IsPathRooted(name) && !name.StartsWith(".." + Path.DirectorySeparatorChar, StringComparison.Ordinal))
                .MinBy(name => name.Length);
    }

    private SourceText? Find(SourceText from, string path)
    {
        if (!path.StartsWith('/'))
        {
            return Read(Path.Join(Path.GetDirectoryName(from.Path), path), Normalize($"{from.Name}/../{path}"));
        }

        var name = Normalize(path);
        return importFolders.Select(folder => Read(Path.Join(folder, name), name)).FirstOrDefault(file => file is not null)
            ?? Standard(name);
    }

    private static string Normalize(string name)
    {
        var parts = new List<string>();
        foreach (var part in name.Split('/').Where(part => part is not ("" or ".")))
        {
            if (part == ".." && parts is [.., not ".."])
            {
                parts.RemoveAt(parts.Count - 1);
            }
            else
            {
                parts.Add(part);
            }
        }

        return string.Join('/', parts);
    }

    private SourceText? Read(string path, string name)
    {
        if (path.Length == 0 || path.Contains('\0', StringComparison.Ordinal))
        {
            return null;
        }

        var full = Path.GetFullPath(path);
        if (!_files.TryGetValue(full, out var source) && (read ?? ReadFile)(full) is { } content)
        {
            source = _files[full] = new SourceText(path, name, content);
        }

        return source;
    }

    private SourceText? Standard(string name)
    {
        using var stream =
            name.Length == 0 || _standard.ContainsKey(name) ? null : typeof(SchemaCompiler).Assembly.GetManifestResourceStream(name);
        return stream is null
            ? _standard.GetValueOrDefault(name)
            : _standard[name] = new SourceText("/" + name, name, ReadAll(stream, name, CompilerLimits.FileBytesMax)) { IsStandard = true };
    }
}
