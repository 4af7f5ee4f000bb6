using System.Collections.Immutable;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Sessions;

/// <summary>
/// The services that a session is granted, by name, and what it can do with them. <see cref="Parse"/> limits a service to some names.
/// Immutable.
/// </summary>
public sealed class SessionGrant
{
    private readonly bool _isAllBut;

    /// <summary>The granted services, or the excluded ones if <c>_isAllBut</c> is set. Sorted and distinct.</summary>
    private readonly string[] _names;

    /// <summary>The scopes of the services that are limited. Invariant: each of them is granted.</summary>
    private readonly IReadOnlyDictionary<string, NameScope> _scopes;

    private SessionGrant(
        bool isAllBut,
        IEnumerable<string> names,
        IReadOnlyDictionary<string, NameScope>? scopes = null,
        ProgramLimits? programs = null,
        long? queueBytesMax = null
    )
    {
        _isAllBut = isAllBut;
        _names = [.. new HashSet<string>(names, StringComparer.Ordinal)];
        Array.Sort(_names, StringComparer.Ordinal);
        _scopes = scopes ?? new Dictionary<string, NameScope>(StringComparer.Ordinal);
        Programs = programs ?? ProgramLimits.None;
        QueueBytesMax = queueBytesMax;
        Invariant.Check(_scopes.Keys.All(Includes));
    }

    /// <summary>No services: the login is refused.</summary>
    public static SessionGrant None { get; } = new(isAllBut: false, []);

    /// <summary>Every service of the node.</summary>
    public static SessionGrant All { get; } = new(isAllBut: true, []);

    /// <summary>Whether no service is granted.</summary>
    public bool IsNone => !_isAllBut && _names.Length == 0;

    /// <summary>The limits for programs.</summary>
    internal ProgramLimits Programs { get; }

    /// <summary>
    /// The quota in bytes for all queues and keys that the session can write. Writes beyond it are refused. Null for no quota.
    /// </summary>
    internal long? QueueBytesMax { get; }

    /// <summary>Returns a grant of the given services.</summary>
    /// <param name="services">The names of the services: those in <see cref="ServiceNames"/>, or of the application's own services.</param>
    public static SessionGrant Of(params IEnumerable<string> services) => new(isAllBut: false, services);

    /// <summary>
    /// Parses the text of a policy, as for <c>ww run --grant</c>: <c>view</c>, <c>queues=orders/*</c>, <c>queues.publish=orders/*</c>,
    /// <c>processes.count-max=4</c> or <c>all</c>.
    /// </summary>
    /// <exception cref="WetwareOptionsException">A text is invalid. The message names it.</exception>
    public static SessionGrant Parse(params IEnumerable<string> texts)
    {
        ArgumentNullException.ThrowIfNull(texts);
        var each = texts.Select(From).ToArray();
        // The grants are united, but the limits for programs are intersected: each of them applies.
        return each.Aggregate(None, static (all, one) => all.Or(one))
            .Within(each.Aggregate(ProgramLimits.None, static (all, one) => all.And(one.Programs)));
    }

    private static SessionGrant From(string text)
    {
        if (GrantText.ParseQuota(text) is { } bytes)
        {
            return new(isAllBut: false, [], queueBytesMax: bytes);
        }

        var (service, names, programs) = GrantText.Parse(text);
        var granted = service == GrantText.All ? All : Of(service).Within(programs ?? ProgramLimits.None);
        return names is null ? granted : granted.Within(service, names);
    }

    /// <summary>Whether a service is granted, at least in part.</summary>
    public bool Includes(string service) => (Array.BinarySearch(_names, service, StringComparer.Ordinal) >= 0) != _isAllBut;

    /// <summary>Returns this grant without the given services.</summary>
    public SessionGrant Without(params IReadOnlyCollection<string> services)
    {
        var less = new SessionGrant(
            _isAllBut,
            _isAllBut ? _names.Union(services) : _names.Except(services),
            _scopes.ToImmutableSortedDictionary(StringComparer.Ordinal).RemoveRange(services),
            Programs,
            QueueBytesMax
        );
        Invariant.Check(!services.Any(less.Includes));
        return less;
    }

    /// <summary>Whether an action is allowed on a named resource of a service, such as publishing to the queue "orders".</summary>
    internal bool Allows(string service, string action, string name) =>
        Includes(service) && (!_scopes.TryGetValue(service, out var scope) || scope.Allows(action, name));

    /// <summary>Whether an action is allowed on a path within a service, or on some path below it.</summary>
    internal bool LeadsTo(string service, string action, string path) =>
        Includes(service) && (!_scopes.TryGetValue(service, out var scope) || scope.LeadsTo(action, path));

    /// <inheritdoc cref="NameScope.PatternsOf"/>
    internal IReadOnlyList<string> PatternsOf(string service, string action) =>
        !Includes(service) ? []
        : _scopes.TryGetValue(service, out var scope) ? scope.PatternsOf(action)
        : ["*"];

    /// <summary>Limits a service to some names.</summary>
    internal SessionGrant Within(string service, NameScope scope) =>
        new(
            _isAllBut,
            _names,
            _scopes.ToImmutableSortedDictionary(StringComparer.Ordinal).SetItem(service, scope),
            Programs,
            QueueBytesMax
        );

    /// <summary>Limits the programs.</summary>
    internal SessionGrant Within(ProgramLimits programs) => new(_isAllBut, _names, _scopes, programs, QueueBytesMax);

    /// <summary>Returns the union of two grants: everything that either one allows.</summary>
    internal SessionGrant Or(SessionGrant other)
    {
        var names =
            _isAllBut ? (other._isAllBut ? _names.Intersect(other._names) : _names.Except(other._names))
            : other._isAllBut ? other._names.Except(_names)
            : _names.Union(other._names);
        // A service stays restricted to some names if both grants restrict it, or if one restricts it and the other does not grant it.
        var scopes = ImmutableSortedDictionary.CreateBuilder<string, NameScope>(StringComparer.Ordinal);
        foreach (var service in _scopes.Keys.Union(other._scopes.Keys))
        {
            var own = _scopes.GetValueOrDefault(service);
            var more = other._scopes.GetValueOrDefault(service);
            if ((own is not null || !Includes(service)) && (more is not null || !other.Includes(service)))
            {
                scopes[service] =
                    own is null ? more!
                    : more is null ? own
                    : own.Or(more);
            }
        }

        var programs =
            !Includes(ServiceNames.Processes) ? other.Programs
            : !other.Includes(ServiceNames.Processes) ? Programs
            : Programs.Or(other.Programs);
        // The larger quota applies. If only one grant has a quota, that quota stays.
        var quota = new[] { QueueBytesMax, other.QueueBytesMax }.Max();
        return new SessionGrant(_isAllBut || other._isAllBut, names, scopes.ToImmutable(), programs, quota);
    }

    /// <summary>Whether <paramref name="other"/> grants, at least in part, every service that this grant names.</summary>
    internal bool IsWithin(SessionGrant other) => _isAllBut ? !other.IsNone : _names.All(other.Includes);

    /// <summary>Whether two grants allow the same.</summary>
    internal bool IsSame(SessionGrant other) =>
        _isAllBut == other._isAllBut
        && _names.SequenceEqual(other._names)
        && _scopes.Keys.SequenceEqual(other._scopes.Keys)
        && Describe(_scopes.Keys).SequenceEqual(other.Describe(_scopes.Keys))
        && Programs == other.Programs
        && QueueBytesMax == other.QueueBytesMax;

    /// <summary>The granted services with their limits, one per line, in the form of policies.</summary>
    /// <param name="services">The services of the node.</param>
    internal IReadOnlyList<string> Describe(IEnumerable<string> services) =>
        [
            .. services
                .Where(Includes)
                .SelectMany(service =>
                {
                    var limits =
                        _scopes.TryGetValue(service, out var scope) ? scope.Describe()
                        : service == ServiceNames.Processes ? Programs.Describe()
                        : [];
                    var lines = limits.Select(limit => $"{service}.{limit}").DefaultIfEmpty(service);
                    return service == ServiceNames.Queues && QueueBytesMax is { } bytes
                        ? lines.Append(GrantText.DescribeQuota(bytes))
                        : lines;
                }),
        ];

    /// <summary>The text for logs.</summary>
    public override string ToString() =>
        (
            _isAllBut ? "all"
            : _names.Length == 0 ? "nothing"
            : ""
        )
        + (_isAllBut && _names.Length > 0 ? " but " : "")
        + string.Join(", ", _isAllBut ? _names : Describe(_names));
}
