using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Platform.Settings;
using Wetware.Wasmtime;

namespace Wetware.Cli.Configuration;

/// <summary>The command-line options that configure a node: one for each setting of <see cref="WetwareOptions"/>.</summary>
internal sealed class NodeOptions
{
    private readonly WetwareOptions _defaults;
    private readonly List<(Setting Setting, Option Option)> _options = [];

    private NodeOptions(WetwareOptions defaults) => _defaults = defaults;

    /// <summary>Each setting with its option.</summary>
    public IEnumerable<(Setting Setting, Option Option)> All => _options;

    /// <summary>Adds the options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="listen">The default address on which a node listens.</param>
    /// <param name="only">The names of the settings for WebAssembly programs to add. If empty, all settings of a node are added.</param>
    public static NodeOptions AddTo(Command command, string listen, params string[] only)
    {
        var options = new NodeOptions(WetwareOptions.Default with { Listen = [listen], TrimHeap = true });
        var all =
            only.Length == 0 ? WetwareOptions.Settings : Setting.Of(typeof(WetwareOptions).GetProperty(nameof(WetwareOptions.Processes))!);
        foreach (var setting in all.Where(setting => only.Length == 0 || only.Contains(setting.Name)))
        {
            var option = options.Create(setting);
            options._options.Add((setting, option));
            command.Add(option);
        }

        if (only.Length == 0)
        {
            Conflicts.Refuse(
                command,
                [.. options._options.Where(static one => one.Setting.Name is "secret" or "secret-file").Select(static one => one.Option)]
            );
        }

        return options;
    }

    /// <summary>Reads the options from a command line.</summary>
    public WetwareOptions Read(ParseResult parsed)
    {
        var options = WetwareOptions.Changeable() with { Listen = _defaults.Listen, TrimHeap = _defaults.TrimHeap };
        foreach (var (setting, option) in _options)
        {
            if (parsed.GetResult(option) is { Implicit: false } result)
            {
                setting.Read(Texts(setting, result), out var value);
                setting.Set(options, value);
            }
        }

        return options with
        {
            Processes = options.Processes with { Engines = [new WasmtimeEngine()] },
        };
    }

    private Option Create(Setting setting)
    {
        var texts = setting.Write(_defaults);
        var help = setting.Help + (texts.Count > 0 && texts[0].Length > 0 ? $" [default: {string.Join(' ', texts)}]" : "");
        string[] aliases = [.. setting.Aliases];
        Option option = setting.Kind switch
        {
            SettingKind.Flag => new Option<bool>("--" + setting.Name, aliases),
            SettingKind.Single => new Option<string>("--" + setting.Name, aliases),
            SettingKind.Map => new Option<string[]>("--" + setting.Name, aliases),
            _ => new ListOption("--" + setting.Name, aliases)
            {
                Arity = setting.Bare is null ? ArgumentArity.OneOrMore : ArgumentArity.ZeroOrMore,
            },
        };
        option.Description = help;
        option.HelpName = setting.Kind == SettingKind.Flag ? null : setting.Value;
        option.Validators.Add(result =>
        {
            if (Refuse(setting, result) is { } refusal)
            {
                result.AddError(refusal);
            }
        });
        return option;
    }

    /// <summary>Returns why the value of a setting is invalid, without regard to other settings; null if it is valid.</summary>
    private static string? Refuse(Setting setting, OptionResult result)
    {
        if (setting.Read(Texts(setting, result), out var value) is { } refusal)
        {
            return $"--{setting.Name} {refusal}.";
        }

        var options = WetwareOptions.Changeable();
        setting.Set(options, value);
        try
        {
            options.ValidateEach();
            return null;
        }
        catch (WetwareOptionsException failure)
        {
            // The library's message names the property. Show the flag instead.
            return failure.Message.StartsWith(setting.Property + " ", StringComparison.Ordinal)
                ? $"--{setting.Name}{failure.Message[setting.Property.Length..]}."
                : $"--{setting.Name}: {failure.Message}.";
        }
    }

    private static IReadOnlyList<string> Texts(Setting setting, OptionResult result) =>
        result.Tokens.Count > 0 ? [.. result.Tokens.Select(static token => token.Value)]
        : setting.Kind == SettingKind.Flag ? ["true"]
        : setting.Bare is { } bare ? [bare]
        : [];
}
