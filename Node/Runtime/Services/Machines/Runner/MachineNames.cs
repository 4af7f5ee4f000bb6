using System.Text;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>The names under which a build can register an application's state machine.</summary>
/// <param name="Current">Its name.</param>
/// <param name="Former">Its name before a rename; null if there is none.</param>
internal sealed record MachineNames(string Current, string? Former = null)
{
    /// <summary>Reads the output of <see cref="Encode"/>; null for other bytes.</summary>
    public static MachineNames? Decode(ReadOnlySpan<byte> bytes) =>
        Encoding.UTF8.GetString(bytes).Split(' ') is { Length: <= 2 } names && names.All(MachineLimits.IsName)
            ? new(names[0], names.ElementAtOrDefault(1))
            : null;

    public byte[] Encode() => Encoding.UTF8.GetBytes(Former is null ? Current : $"{Current} {Former}");
}
