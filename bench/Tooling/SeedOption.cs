using System.CommandLine;
using System.Security.Cryptography;
using System.Text;

namespace Wetware.Tooling;

/// <summary>The seed for all random decisions of a run.</summary>
internal sealed class SeedOption : Option<ulong?>
{
    /// <summary>Makes the option <c>--seed</c>.</summary>
    public SeedOption()
        : base("--seed") => Description = "The seed that an earlier run printed, to repeat that run. [default: a new one]";

    /// <summary>The seed from the command line, or else from <c>WW_RUN_SEED</c>, or else a new one.</summary>
    public ulong Of(ParseResult parsed) =>
        parsed.GetValue(this)
        ?? (
            Environment.GetEnvironmentVariable("WW_RUN_SEED") is { Length: > 0 } run
                ? BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(run))) >> 1
                : (ulong)Random.Shared.NextInt64()
        );
}
