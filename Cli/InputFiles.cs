using System.CommandLine.Parsing;

namespace Wetware.Cli;

/// <summary>Checks the input files of a command first, so that a missing one does not hide behind a failure to connect.</summary>
internal static class InputFiles
{
    /// <exception cref="FileNotFoundException">A file does not exist.</exception>
    public static void Require(CommandResult command)
    {
        foreach (var given in command.Children)
        {
            var isInput =
                given is OptionResult { Option.Name: "--file" or "--urls" or "--item-schema" }
                || (given is ArgumentResult { Argument.Name: "file" } && command.Command.Name is "put" or "set" or "check");
            if (isInput && given.Tokens is [{ Value: not "-" and var file }] && !Path.Exists(file))
            {
                throw new FileNotFoundException(null, file);
            }
        }
    }
}
