using System.CommandLine;
using Wetware.Cli.ConsoleIO;
using Wetware.Core.Files;
using Wetware.Core.Identity;

namespace Wetware.Cli.Access;

/// <summary><c>ww auth secret</c>: makes a secret for a cluster.</summary>
internal static class SecretCommand
{
    public static Command Create()
    {
        var file = new Argument<string?>("file")
        {
            Description = "File to create, which only you can read. Without one, the secret is printed.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command(
            "secret",
            "Make a secret, which closes a cluster. Give it to all nodes and clients with --secret-file, WW_SECRET_FILE or WW_SECRET."
        )
        {
            file,
        };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            if (parsed.GetValue(file) is not { } path)
            {
                var secret = ClusterSecret.Generate();
                result.Print(parsed, new { secret }, secret);
                return;
            }

            if (!SecretFiles.TryCreate(path))
            {
                throw new CommandException($"{path} exists, and a cluster may depend on it; choose another file");
            }

            result.Print(parsed, new { file = Path.GetFullPath(path) });
        });
        return command;
    }
}
