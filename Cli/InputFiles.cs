using System.CommandLine.Parsing;

namespace Wetware.Cli;

/// <summary>Checks the input files of a command first, so that a missing file is reported even if no node can be reached.</summary>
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
            if (isInput && given.Tokens is [{ Value: not "-" and var file }])
            {
                Require(file);
            }
        }
    }

    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    /// <exception cref="CommandException">It is a folder.</exception>
    public static void Require(string file)
    {
        if (!File.Exists(file))
        {
            throw Directory.Exists(file) ? new CommandException($"{file} is a folder, not a file") : new FileNotFoundException(null, file);
        }
    }
}
