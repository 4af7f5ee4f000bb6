using System.CommandLine;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Cli.Configuration;

/// <summary>
/// The user's contexts, which are named sets of connection options. Each is a configuration file, and a further file names the current one.
/// </summary>
internal static class Contexts
{
    /// <summary>Chooses a context for one command.</summary>
    public static Option<string?> Option { get; } =
        new("--context")
        {
            Description = "Use the connection options of this context; see 'ww context'. [env: WW_CONTEXT]",
            HelpName = "name",
        };

    /// <summary>The name of the context that commands use by default; null for none.</summary>
    public static string? Current
    {
        get => File.Exists(CurrentFile) && TextFile.Read(CurrentFile, bytesMax: 1 << 10).Trim() is { Length: > 0 } name ? name : null;
        set => Write(CurrentFile, value + "\n");
    }

    public static IEnumerable<string> Names =>
        Directory.Exists(Folder)
            ? Directory
                .GetFiles(Folder, "*.toml")
                .Select(static file => Path.GetFileNameWithoutExtension(file))
                .Order(StringComparer.Ordinal)
            : [];

    private static string CurrentFile => Path.Combine(Folder, "current");

    private static string Folder => Path.Combine(SecretFiles.UserFolder ?? "ww", "contexts");

    /// <summary>Returns the file of a context.</summary>
    /// <exception cref="WetwareException">There is no such context.</exception>
    public static string Find(string name) =>
        File.Exists(FileOf(name))
            ? FileOf(name)
            : throw new WetwareException(FailureReason.NotFound, $"there is no context '{name}'; 'ww context ls' lists them");

    /// <summary>Creates or replaces a context.</summary>
    public static void Save(string name, IEnumerable<(string Option, string[] Values)> options) =>
        Write(FileOf(name), string.Concat(options.Select(static one => $"{one.Option} = {Toml(one.Values)}\n")));

    private static string Toml(string[] values) =>
        values is [var only]
            ? $"\"{string.Concat(only.Select(static c => c is '"' or '\\' || char.IsControl(c) ? $"\\u{(int)c:x4}" : $"{c}"))}\""
            : $"[{string.Join(", ", values.Select(static value => Toml([value])))}]";

    private static string FileOf(string name) =>
        name.Length is > 0 and <= 64 && name[0] != '.' && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? Path.Combine(Folder, name + ".toml")
            : throw new WetwareOptionsException($"the name of a context has 1 to 64 letters, digits, dots and dashes, unlike '{name}'");

    private static void Write(string file, string text)
    {
        PrivateFile.CreateFolder(file);
        PrivateFile.Write(file, text);
    }
}
