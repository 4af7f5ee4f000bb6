namespace Wetware.Cli.Tests.Http;

/// <summary>A served node of an open cluster, whose port needs no token.</summary>
public sealed class OpenServedNode : ServedNode
{
    private protected override string[] Options => ["--open", "--http-host", "ww.example"];
}
