import { useEffect, useRef } from 'react';

/** Lets a late response check whether the component that requested it is still mounted. */
export function useMounted(): { readonly current: boolean } {
  const mounted = useRef(true);
  useEffect(() => {
    mounted.current = true;
    return () => {
      mounted.current = false;
    };
  }, []);
  return mounted;
}
