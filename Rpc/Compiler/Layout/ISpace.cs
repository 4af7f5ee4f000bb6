namespace Wetware.Compiler.Layout;

/// <summary>
/// Where fields get their offsets: a struct, or a member of a union. A size is the binary logarithm of a number of bits, and an offset
/// counts in units of its size. Every choice here is part of the wire format, so it must be that of the reference compiler, <c>capnp</c>.
/// </summary>
internal interface ISpace
{
    void AddVoid();

    int AddData(int size);

    int AddPointer();

    /// <summary>Doubles a slot in place a number of times, if the bits after it are free.</summary>
    bool TryGrow(int size, int offset, int doublings);
}
