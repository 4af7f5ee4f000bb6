using System.Collections.Immutable;
using System.Text;
using Wetware.Core;
using Wetware.Raft.Driver.Replicas;

namespace Wetware.Raft.Driver;

/// <summary>Checks the options of a member, and gives its addresses one spelling.</summary>
internal static class OptionCheck
{
    /// <exception cref="WetwareOptionsException">An option is invalid.</exception>
    public static ReplicaSettings Settings(RaftMemberOptions options)
    {
        Require(!string.IsNullOrWhiteSpace(options.Folder), "Folder is empty");
        Require(options.Timeout > TimeSpan.Zero && options.Timeout.TotalDays <= 1, "Timeout must be above zero, and at most a day");
        Require(options.ElectionTimeout.TotalSeconds is >= 0.01 and <= 600, "ElectionTimeout must be from 10 ms to 10 minutes");
        Require(options.SnapshotEvery is null or > 0, "SnapshotEvery must be above zero");
        Require(options.Connect is null || options.Listen is null, "Listen is an option of TCP, and cannot be combined with Connect");
        bool[] securities =
        [
            (options.Secret ?? options.SecretFile) is not null,
            options.Open,
            options.Secure is not null,
            options.Connect is not null,
        ];
        Require(securities.Count(true) <= 1, "a secret, Open, Secure and Connect each decide who may connect, so set only one of them");
        Require(options.Members is not null, "Members is null");

        var address = Address(options, options.Address, nameof(options.Address));
        ImmutableArray<string> members = [.. options.Members!.Select(member => Address(options, member, nameof(options.Members)))];
        Require(members.Length <= DriverLimits.MembersMax, $"Members has more than {DriverLimits.MembersMax} addresses");
        Require(members.Distinct(StringComparer.Ordinal).Count() == members.Length, "Members has an address twice");
        Require(
            members.IsEmpty || members.Contains(address),
            $"Members must contain the Address {address}, or be empty for a member that is added to an existing group"
        );
        return new(address, members) { SnapshotEntries = (ulong?)options.SnapshotEvery ?? ulong.MaxValue };
    }

    /// <exception cref="WetwareOptionsException">The transport cannot use the address.</exception>
    public static string Address(RaftMemberOptions options, string? text, string name)
    {
        var trimmed = text?.Trim() ?? "";
        Require(
            MemberAddress.IsName(Encoding.UTF8.GetBytes(trimmed)),
            $"{name}: an address has 1 to {DriverLimits.AddressLengthMax} visible ASCII characters"
        );
        if (options.Connect is not null)
        {
            return trimmed;
        }

        return MemberAddress.TryNormalize(trimmed, out var address)
            ? address
            : throw new WetwareOptionsException($"{name}: '{trimmed}' is no host:port that others can connect to, such as 10.0.0.1:7000");
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new WetwareOptionsException(otherwise);
        }
    }
}
