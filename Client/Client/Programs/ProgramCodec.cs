using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// Encodes and decodes detached programs (those that the cluster keeps running). A number that is out of range is encoded as one that is
/// still out of range, so that the node refuses it.
/// </summary>
internal static class ProgramCodec
{
    public static void Write(ProgramService.Spec.Builder wire, ProgramSpec spec)
    {
        wire.SetName(spec.Name);
        wire.SetModule(spec.Module.Span);
        TextList.Write(wire.InitArgs(spec.Arguments.Count), spec.Arguments);
        TextList.Write(
            wire.InitEnv(spec.Environment.Count),
            [.. spec.Environment.Select(static pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal)]
        );
        TextList.Write(wire.InitGrants(spec.Grants.Count), spec.Grants);
        wire.SetNode(spec.Node);
        wire.SetAnchor(spec.Anchor);
        wire.SetEngine(spec.Engine);
        wire.SetFunction(spec.Function);
        wire.Count = (uint)spec.Count;
        wire.LockMilliseconds = (uint)Math.Clamp(spec.LockTimeToLive.TotalMilliseconds, 1, uint.MaxValue);
        wire.FolderBytes = (ulong)spec.FolderBytes;
        wire.Restart = (ProgramService.Restart)spec.Restart;
        if (spec.Query is not null)
        {
            wire.SetQuery(spec.Query);
        }
    }

    public static ProgramSpec Read(ProgramService.Spec.Reader wire) =>
        new(PeerText.Read(wire.Name))
        {
            Module = Cid.TryFromBytes(wire.Module.Span, out var module) ? module : default,
            Arguments = TextList.Read(wire.Args),
            Environment = ReadEnvironment(TextList.Read(wire.Env)),
            Grants = TextList.Read(wire.Grants),
            Node = PeerText.Read(wire.Node),
            Query = wire.HasQuery ? PeerText.Read(wire.Query) : null,
            Anchor = PeerText.Read(wire.Anchor),
            Engine = PeerText.Read(wire.Engine),
            Function = PeerText.Read(wire.Function),
            Count = (int)wire.Count,
            LockTimeToLive = wire.LockMilliseconds == 0 ? LockOptions.Default.TimeToLive : TimeSpan.FromMilliseconds(wire.LockMilliseconds),
            FolderBytes = (long)wire.FolderBytes,
            Restart = (ProgramRestart)wire.Restart,
        };

    public static void Write(ProgramService.Instance.Builder wire, ProgramInstance instance)
    {
        wire.SetNode(instance.Node.Bytes);
        wire.SetReason(instance.Reason);
        wire.State = (ProgramService.State)instance.State;
        wire.IsFolderFull = instance.IsFolderFull;
        wire.HasFailed = instance.HasFailed;
        wire.HasNoNode = instance.HasNoNode;
        wire.Index = (uint)instance.Index;
        wire.Pid = (uint)instance.Process.Process;
        wire.Server = instance.Process.Node.Value;
        wire.Restarts = (uint)instance.Restarts;
        wire.FencingToken = instance.FencingToken;
        wire.Since = instance.Since.ToUnixTimeMilliseconds();
        wire.Revision = instance.Revision;
        wire.Failures = (uint)instance.Failures;
    }

    public static ProgramInstance Read(ProgramService.Instance.Reader wire) =>
        new()
        {
            Node = ReadPeer(wire.Node.Span),
            Reason = wire.Reason.ToString(),
            State = (ProgramState)wire.State,
            IsFolderFull = wire.IsFolderFull,
            HasFailed = wire.HasFailed,
            HasNoNode = wire.HasNoNode,
            Index = (int)wire.Index,
            Process = new(new(wire.Server), wire.Pid),
            Restarts = (int)wire.Restarts,
            FencingToken = wire.FencingToken,
            Since = DateTimeOffset.FromUnixTimeMilliseconds(wire.Since),
            Revision = wire.Revision,
            Failures = (int)wire.Failures,
        };

    public static void Write(ProgramService.Status.Builder wire, ProgramStatus status)
    {
        Write(wire.InitSpec(), status.Spec);
        wire.SetOwner(status.Owner.Bytes);
        wire.Revision = status.Revision;
        var instances = wire.InitInstances(status.Instances.Count);
        for (var i = 0; i < status.Instances.Count; i++)
        {
            Write(instances[i], status.Instances[i]);
        }
    }

    public static ProgramStatus Read(ProgramService.Status.Reader wire)
    {
        var instances = new List<ProgramInstance>();
        foreach (var instance in wire.Instances)
        {
            instances.Add(Read(instance));
        }

        return new(Read(wire.Spec), ReadPeer(wire.Owner.Span), wire.Revision, instances);
    }

    public static PeerId ReadPeer(ReadOnlySpan<byte> bytes) => PeerId.TryFromBytes(bytes, out var peer) ? peer : PeerId.None;

    public static Dictionary<string, string> ReadEnvironment(string[] entries)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in entries)
        {
            var at = entry.IndexOf('=', StringComparison.Ordinal);
            if (at <= 0 || entry.Contains('\0', StringComparison.Ordinal))
            {
                throw new WetwareException(FailureReason.Invalid, "an entry of the environment must have the form NAME=value");
            }

            environment[entry[..at]] = entry[(at + 1)..];
        }

        return environment;
    }
}
