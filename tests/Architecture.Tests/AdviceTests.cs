using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;
using Wetware.Host;

namespace Wetware.Architecture.Tests;

/// <summary>An embedded node has no command line, so a message that names a flag of <c>ww start</c> also names its option.</summary>
public sealed partial class AdviceTests
{
    private static readonly string[] s_folders = ["Node/Runtime/", "Client/Client/", "Protocol/", "Node/Host/Migration/"];

    /// <summary>These have the help of the flags, answers to commands of ww, or flags of other commands.</summary>
    private static readonly string[] s_exempt = ["RuntimeOptions.cs", "ChangeGuard.cs", "QuorumEffects.cs", "CertificateConditions.cs"];

    [Fact]
    public void A_message_that_names_a_flag_names_its_option() =>
        Assert.Empty(
            from file in Sources.All
            where s_folders.Any(folder => file.Path.StartsWith(folder, StringComparison.Ordinal))
            where !s_exempt.Contains(Path.GetFileName(file.Path))
            from flag in BareFlags(file.Text)
            select $"{Path.GetFileName(file.Path)}: {flag}"
        );

    [Theory]
    [InlineData("start it with --join", 1)]
    [InlineData("use --data or --expected-nodes", 2)]
    [InlineData("start it with --join (option Join)", 0)]
    [InlineData("run 'ww recover --data folder'", 0)]
    public void The_check_finds_bare_flags(string message, int count) => Assert.Equal(count, BareFlags($"Join(\"{message}\");").Count());

    private static IEnumerable<string> BareFlags(string code) =>
        from statement in code.Split(";\n")
        where statement.Contains("--", StringComparison.Ordinal)
        // The text of a released constant cannot change, so its users add the option.
        where !statement.Contains("public const string OtherHistory", StringComparison.Ordinal)
        let text = string.Concat(Literal().Matches(statement).Select(static literal => literal.Value))
        from flag in CommandOrFlag().Matches(text).Select(static match => match.Value)
        where OptionOf(flag) is { } option && !text.Contains(option, StringComparison.Ordinal)
        select flag;

    private static string? OptionOf(string flag)
    {
        var name = flag.Replace("-", "", StringComparison.Ordinal);
        string[] names = [name, name + "File", name + "Folder"];
        return Array
            .Find(typeof(RuntimeOptions).GetProperties(), option => names.Contains(option.Name, StringComparer.OrdinalIgnoreCase))
            ?.Name;
    }

    [GeneratedRegex("\".*\"", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Literal();

    [GeneratedRegex("'ww [^']*'|--[a-z-]+", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex CommandOrFlag();
}
