namespace Wetware.Client.Serialization;

/// <summary>What a snapshot has of an object.</summary>
/// <param name="Members">Its members, with their stored names.</param>
/// <param name="Shadowed">Those whose fields are stored too.</param>
internal sealed record StoredMembers((Member Member, string Name)[] Members, Member[] Shadowed)
{
    /// <summary>All that this build can store.</summary>
    public static StoredMembers Of(Shape shape) => new(Array.ConvertAll(shape.Stored, static one => (one, one.StoredName)), shape.Shadowed);
}
