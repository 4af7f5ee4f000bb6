namespace Wetware.Rom.Host;

/// <summary>Standard input, which the runtime for browsers lacks.</summary>
internal sealed class StandardInput() : DescriptorStream(Descriptor)
{
    private const int Descriptor = 0;

    public override bool CanWrite => false;

    public override unsafe int Read(Span<byte> buffer)
    {
        fixed (byte* first = buffer)
        {
            var vector = stackalloc int[] { (int)first, buffer.Length };
            int count;
            Native.Require(NativeFunction.FdRead, Descriptor, (long)vector, 1, (long)&count);
            return count;
        }
    }
}
