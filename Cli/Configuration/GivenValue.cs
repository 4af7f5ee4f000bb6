namespace Wetware.Cli.Configuration;

/// <summary>The value of an option that comes from the environment or a file, not from the command line.</summary>
/// <param name="Name">The name of the option, without the leading dashes.</param>
/// <param name="Texts">Its value; several for a list.</param>
/// <param name="Where">The source, for people: <c>ww.toml:3</c> or <c>WW_LISTEN</c>.</param>
internal sealed record GivenValue(string Name, IReadOnlyList<string> Texts, string Where);
