using System.CommandLine;
using System.Text.Json.Nodes;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client.Identity;
using Wetware.Core.Files;

namespace Wetware.Cli.Configuration;

/// <summary><c>ww context</c>: manages contexts, which are saved, named sets of connection options.</summary>
internal static class ContextCommand
{
    public static Command Create() =>
        new("context", "Remember addresses, secret file, key and namespace under a name, so that commands need no --join.")
        {
            Add(),
            Use(),
            List(),
            Remove(),
        };

    private static Argument<string> Name() => new("context") { Description = "The name of the context." };

    private static Option[] Stored() =>
        [
            SharedOptions.Join(),
            SharedOptions.Discover("Search for a node, instead of --join."),
            SharedOptions.Namespace(),
            SharedOptions.Insecure(),
        ];

    private static Command Add()
    {
        var (name, identity, stored) = (Name(), SharedOptions.Identity(), Stored());
        var secret = SecretOptions.File();
        var command = new Command("add", "Create or replace a context. 'ww context use' selects it.") { name, identity, secret };
        Array.ForEach(stored, command.Add);
        Conflicts.Refuse(command, stored[0], stored[1]);
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            var values = stored.Select(option => (Option: option.Name[2..], Values: Texts(option, parsed))).ToList();
            if (parsed.GetValue(identity) is { } file)
            {
                IdentityFile.Load(file).Dispose();
                values.Add((identity.Name[2..], [Path.GetFullPath(file)]));
            }

            if (parsed.GetValue(secret) is { } secretFile)
            {
                _ = SecretFiles.FindGiven(null, secretFile);
                values.Add((secret.Name[2..], [Path.GetFullPath(secretFile)]));
            }

            Contexts.Save(parsed.GetValue(name)!, values.Where(static one => one.Values.Length > 0));
            result.Print(parsed, new { context = parsed.GetValue(name) });
        });
        return command;
    }

    private static string[] Texts(Option option, ParseResult parsed) =>
        option switch
        {
            Option<bool> flag => parsed.GetValue(flag) ? ["true"] : [],
            Option<string[]> list => parsed.GetValue(list)!,
            _ => [parsed.GetValue((Option<string>)option)!],
        };

    private static Command Use()
    {
        var name = Name();
        name.Arity = ArgumentArity.ZeroOrOne;
        var command = new Command("use", "Select the context for all later commands. Without a name, select none.") { name };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            Contexts.Current = parsed.GetValue(name) is { } chosen ? Path.GetFileNameWithoutExtension(Contexts.Find(chosen)) : null;
            var context = Contexts.Current;
            result.Print(parsed, new { context }, context is null ? "commands use no context" : $"commands use the context '{context}'");
        });
        return command;
    }

    private static Command List()
    {
        var json = SharedOptions.Json();
        var command = new Command("ls", "List the contexts. A star marks the selected one.") { json };
        command.SetAction(parsed =>
        {
            string[] known = [.. Stored().Select(static option => option.Name[2..]), "identity-file", "secret-file", "timeout"];
            foreach (var name in Contexts.Names)
            {
                var values = ConfigurationFile.Read(Contexts.Find(name), known);
                var (line, text) = (
                    new JsonObject
                    {
                        ["name"] = name,
                        ["context"] = name,
                        ["current"] = name == Contexts.Current,
                    },
                    ""
                );
                foreach (var value in values)
                {
                    line[value.Name] = string.Join(',', value.Texts);
                    text += $"  {value.Name}={line[value.Name]}";
                }

                Console.WriteLine(parsed.GetValue(json) ? line.ToJsonString() : $"{(name == Contexts.Current ? '*' : ' ')} {name}{text}");
            }
        });
        return command;
    }

    private static Command Remove()
    {
        var name = Name();
        var command = new Command("rm", "Forget a context. Its key file stays.") { name };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            File.Delete(Contexts.Find(parsed.GetValue(name)!));
            if (Contexts.Current == parsed.GetValue(name))
            {
                Contexts.Current = null;
            }

            result.Print(parsed, new { context = parsed.GetValue(name), deleted = true });
        });
        return command;
    }
}
