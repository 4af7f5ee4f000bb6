using Wetware.Client.Identity;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Host.Platform.Storage;

namespace Wetware.Host.Startup.Layers;

/// <summary>The layer with this node's key, the checks that admit peers, and the connections to peers.</summary>
internal sealed class AccessLayer
{
    public AccessLayer(NodeEnvironment env)
    {
        var options = env.Options;
        Report(env, env.Folder.FullPath, env.Folder.Close());
        if (env.Folder.IsExposed && !options.Open)
        {
            throw new WetwareOptionsException(
                $"data folder {env.Folder.FullPath}: other users could read it, and its modes cannot be changed. Give it to this user, or "
                    + "move it to a file system that keeps modes; --open admits everybody (option Open)"
            );
        }

        var identity = options.IdentityFile ?? env.Folder.IdentityFile;
        HasNewKey = !File.Exists(identity);
        Key = env.Own(IdentityFile.LoadOrCreate(identity, options.KeyType, options.Crypto, isOfNode: true));
        Report(env, identity, FolderModes.Close([identity]));
        History = FolderHistory.Open(env.Folder);
        Mode = new(options);
        Guard = new(options, Mode, env.Folder, History, Key, env.Logger);
        var authorities = Mode.LoadSecret(env.Folder.FullPath) is { } secret
            ? Certify(env, secret)
            : new Authorities(options.Namespace, options.Authority is { } first ? PeerId.Parse(first) : PeerId.None);
        Certificate = new(identity, Key, options.Namespace, env.Time, env.Logger);
        Admission = new(Key.Peer, options, Mode, authorities, env.Time);
        Open = new(Mode, Admission, options.Listen[0], env.Logger, env.Time);
        foreach (var statement in Mode.IsOpen ? [] : env.Folder.LoadRevocations())
        {
            Admission.Authorities.Accept(statement);
        }

        PeerMemory = new(options.Budget);
        Security = env.Own(Dialer.NewSecurity(Key, options.Namespace, options.Insecure, Admission));
        Dialer = new(Key, options.Namespace, Security, options.DialTimeout)
        {
            IsPeer = true,
            Network = env.Network.Links,
            NewQuota = PeerMemory.NewLink,
            Gate = new(options.Release),
        };
        Pool = env.Own(new PeerPool(Dialer, env.Time, env.Logger) { Network = env.Network });
        Policy = new(options, env.Folder, Admission.Rules, env.Logger);
        WarnOfExposure(env);
        if (Key.Certificate.IsEmpty && Admission.NeedsCertificate(Peer))
        {
            Access.Log.NoCertificate(env.Logger, identity);
        }
    }

    public PeerKey Key { get; }

    public PeerId Peer => Key.Peer;

    /// <summary>Whether this start has created the key, so that no other process can have it.</summary>
    public bool HasNewKey { get; }

    public FolderHistory History { get; }

    public AccessMode Mode { get; }

    public OpenAccess Open { get; }

    /// <summary>This node's certificates of the further entries of its secret, by which clients with those entries know it.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> FurtherCertificates { get; private set; } = [];

    public SecurityGuard Guard { get; }

    public CertificateWatch Certificate { get; }

    public ClusterAdmission Admission { get; }

    public PolicyWatch Policy { get; }

    public PeerMemory PeerMemory { get; }

    public IConnectionSecurity Security { get; }

    public Dialer Dialer { get; }

    public PeerPool Pool { get; }

    /// <summary>Logs the result of making a file or folder private.</summary>
    private static void Report(NodeEnvironment env, string path, (int Count, string? Failure) closed)
    {
        var (count, failure) = closed;
        if (failure is not null)
        {
            Log.FolderStaysOpen(env.Logger, path, failure);
        }
        else if (count > 0)
        {
            Log.FolderClosed(env.Logger, path, count);
        }
    }

    /// <summary>Gives the key the certificate of a node that holds the secret, and returns the secret's authorities.</summary>
    private Authorities Certify(NodeEnvironment env, ClusterSecret secret)
    {
        var ns = env.Options.Namespace;
        ReadOnlyMemory<byte>[] own =
        [
            .. Enumerable
                .Range(0, secret.Count)
                .Select(index => SecretAuthority.Certify(Key, secret, ns, MembershipCertificate.NodeRole, index)),
        ];
        Key.Certificate = own[0];
        FurtherCertificates = own[1..];
        if (secret.IsAutomatic && Path.GetDirectoryName(secret.Source) == env.Folder.FullPath)
        {
            Access.Log.SecretInFolder(env.Logger, secret.Source);
        }

        return new(ns, [.. own.Select(static certificate => MembershipCertificate.SignerOf(certificate.Span))]);
    }

    private void WarnOfExposure(NodeEnvironment env)
    {
        if (env.Options.Insecure)
        {
            Log.PlainText(env.Logger);
        }

        if (env.Options.Open)
        {
            Access.Log.Open(env.Logger, Mode.NetworkAddress ?? env.Options.Listen[0]);
        }
    }
}
