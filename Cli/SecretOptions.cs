using System.CommandLine;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;
using Wetware.Host;

namespace Wetware.Cli;

/// <summary>The options that give a command the cluster's secret, if that command runs no node.</summary>
internal sealed class SecretOptions
{
    /// <summary>The option with the secret itself. Only a variable or a configuration file may set it.</summary>
    public const string ValueName = "secret";

    private readonly Option<string?> _value = new("--" + ValueName) { Hidden = true };
    private readonly Option<string?> _file = File();

    /// <summary>Adds the options to a command.</summary>
    public SecretOptions(Command command)
    {
        command.Add(_value);
        command.Add(_file);
        Conflicts.Refuse(command, _value, _file);
    }

    public IEnumerable<Option> All => [_value, _file];

    public static Option<string?> File() =>
        new("--secret-file")
        {
            Description = "File with the cluster's secret. WW_SECRET can give the secret itself. [default: this user's automatic secret]",
            HelpName = "file",
        };

    public WetwareClientOptions Apply(ParseResult parsed, WetwareClientOptions options) =>
        options with
        {
            Secret = parsed.GetValue(_value),
            SecretFile = parsed.GetValue(_file),
        };

    /// <summary>The secret that a flag, a variable or a file gives; null for none.</summary>
    /// <exception cref="WetwareOptionsException">It is invalid.</exception>
    public ClusterSecret? FindGiven(ParseResult parsed) => SecretFiles.FindGiven(parsed.GetValue(_value), parsed.GetValue(_file));

    /// <summary>The given secret, or else the automatic one, which is created if no node has done so yet.</summary>
    /// <exception cref="WetwareOptionsException">It is invalid, or cannot be created.</exception>
    public ClusterSecret Load(ParseResult parsed) => FindGiven(parsed) ?? SecretFiles.FindOrCreateOwn(RuntimeOptions.Default.DataFolder);
}
