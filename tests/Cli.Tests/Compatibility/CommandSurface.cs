using System.CommandLine;
using System.CommandLine.Completions;
using System.Reflection;
using System.Text.Json;
using Wetware.Cli.Configuration;
using Wetware.Cli.Http;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>The commands of ww under all their names, with their flags, JSON fields, configuration keys and variables.</summary>
internal static class CommandSurface
{
    /// <summary>Creates all commands, or only the one that the arguments name.</summary>
    public static RootCommand Root(params string[] arguments) =>
        (RootCommand)typeof(Commands).GetMethod("Root", BindingFlags.NonPublic | BindingFlags.Static)!.Invoke(null, [arguments, null])!;

    public static IEnumerable<SurfaceItem> Of(RootCommand root) => [.. Of(root, "ww"), .. Settings(root)];

    private static IEnumerable<SurfaceItem> Of(Command command, string path) =>
        [
            // A new required flag breaks existing command lines, so the required flags are a part of the command's item name.
            new(
                string.Join(
                    ' ',
                    command.Options.Where(static flag => flag.Required).Select(static flag => flag.Name).Prepend($"command {path}")
                ),
                Arity([.. command.Arguments.Select(static argument => argument.Arity)])
            ),
            .. command.Options.SelectMany(option => Flag(option, path)),
            .. command.Options.Contains(Completion.SpecOption) ? SpecKeys(command, path) : [],
            .. command.Options.Any(static option => option.Name == "--json") ? Json(command, path) : [],
            .. from below in command.Subcommands
            from name in below.Aliases.Prepend(below.Name)
            from item in Of(below, $"{path} {name}")
            select item,
        ];

    private static IEnumerable<SurfaceItem> Flag(Option option, string path) =>
        [
            .. option.Aliases.Prepend(option.Name).Select(name => new SurfaceItem($"flag {path} {name}", Arity([option.Arity]))),
            .. from choice in option.ValueType == typeof(bool) ? [] : option.GetCompletions(CompletionContext.Empty)
            select new SurfaceItem($"choice {path} {option.Name} {choice.Label}"),
        ];

    private static IEnumerable<SurfaceItem> SpecKeys(Command command, string path) =>
        command
            .Options.Except([Completion.SpecOption, Contexts.Option])
            .Select(Key)
            .Append(command.Arguments[0].Name)
            .Select(key => new SurfaceItem($"spec {path} {key}"));

    /// <summary>The documents of the HTTP port belong to their routes, and not to <c>ww start</c>.</summary>
    private static IEnumerable<SurfaceItem> Json(Command command, string path) =>
        JsonFields.Of(
            path,
            CompiledCode.Reachable(command.Action!, static type => type == typeof(HttpServer)),
            JsonSerializerOptions.Default
        );

    /// <summary><c>ww config check</c> has an option for each key.</summary>
    private static IEnumerable<SurfaceItem> Settings(RootCommand root)
    {
        var options = root.Parse("config check").CommandResult.Command.Options.Where(static option => !option.Hidden).ToArray();
        return
        [
            .. options.Select(static option => new SurfaceItem($"key {Key(option)}")),
            .. from option in options.Concat([Completion.FileOption, Contexts.Option])
            select new SurfaceItem($"variable WW_{Key(option).Replace('-', '_').ToUpperInvariant()}"),
        ];
    }

    private static string Key(Option option) => option.Name.TrimStart('-');

    private static string Arity(ArgumentArity[] parts)
    {
        var (min, max) = (parts.Sum(static part => part.MinimumNumberOfValues), parts.Sum(static part => part.MaximumNumberOfValues));
        return max >= ArgumentArity.ZeroOrMore.MaximumNumberOfValues ? $"{min}..n" : $"{min}..{max}";
    }
}
